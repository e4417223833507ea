/** Tests of the audit log, on real files. */
@NullMarked
package io.registry.server.audit;

import org.jspecify.annotations.NullMarked;
