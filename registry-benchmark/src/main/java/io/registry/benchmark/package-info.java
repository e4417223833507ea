/**
 * Compares servers that speak the protocols of Nacos, and prints a table with a column for each.
 *
 * <p>Every server gets the same requests, those of the Nacos SDK 2.5.1, so nothing here may know the server or the
 * client of this project. A figure counts only if the results were right, and one that cannot be measured is shown as
 * a dash. Every wait is bounded. The benchmark often shares its cores with the servers, so it scans their messages in
 * place and keeps only a fingerprint of each list.
 */
@NullMarked
package io.registry.benchmark;

import org.jspecify.annotations.NullMarked;
