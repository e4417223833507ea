/**
 * The console's files, and the public calls behind its screens. None of these calls is in Nacos.
 *
 * <p>The console is plain ES modules over lit-html, with uPlot for one chart and jsdiff for comparisons. It needs no
 * LitElement and so no import map, which keeps the content policy at {@code default-src 'self'}. The editor is Ace,
 * which loads only on its screen.
 *
 * <p>A screen is a function that calls {@code watch(path, params)} while it renders; {@code live.js} then opens one
 * stream for exactly those calls. {@code ChangeStreams} runs the ordinary handlers of the routes that may be watched,
 * and {@code WatchScheduler} decides how often. Sending responses instead of change notices lets browsers share one
 * evaluation, and lets the server bound the cost.
 */
@NullMarked
package io.registry.server.console;

import org.jspecify.annotations.NullMarked;
