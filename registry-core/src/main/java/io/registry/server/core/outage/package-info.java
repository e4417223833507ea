/** Which services have subscribers on some member and no serving instance. Clients see nothing of this. */
@NullMarked
package io.registry.server.core.outage;

import org.jspecify.annotations.NullMarked;
