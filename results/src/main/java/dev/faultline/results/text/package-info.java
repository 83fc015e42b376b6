/**
 * Formats human-readable text: numbers, times, wrapped lines and tables, and escaping for Markdown,
 * XML and shells.
 *
 * <p>Messages are composed by the code that has the information, and formatted here, so that a
 * value such as 1.9 s looks the same on a screen, in a report and in a comparison.
 *
 * <p>Tested by {@code ScreenTextTest} and {@code MarkupTest}.
 */
@NullMarked
package dev.faultline.results.text;

import org.jspecify.annotations.NullMarked;
