/** Logins with the password of an LDAP directory, such as OpenLDAP or Active Directory, through the JDK's provider. */
@NullMarked
package io.registry.server.ldap;

import org.jspecify.annotations.NullMarked;
