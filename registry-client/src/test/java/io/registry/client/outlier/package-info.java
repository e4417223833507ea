@NullMarked
package io.registry.client.outlier;

import org.jspecify.annotations.NullMarked;
