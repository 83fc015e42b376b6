/**
 * An immutable JSON tree, which is compact and compares numbers by value. Jackson parses it.
 *
 * <p><b>Problem.</b> A history has millions of short lines, and its writer may have been killed in
 * the middle of one. The reader must report the position and cause of any error. No input may
 * overflow the stack, and 64-bit values must not lose precision.
 *
 * <p><b>Design.</b> {@link dev.faultline.checkers.json.Json} is an immutable tree. {@link
 * dev.faultline.checkers.json.JsonReader} is strict (RFC 8259, without duplicate members), parses
 * UTF-8 bytes, limits the nesting depth, and reports the line, the column and what it expected. A
 * caller that reads many lines can reuse one reader. {@link dev.faultline.checkers.json.JsonWriter}
 * appends to a {@code StringBuilder} that the caller can reuse.
 *
 * <p><b>Example.</b>
 *
 * <pre>{@code
 * Json json = JsonReader.parse("[1, {\"a\": null}]");
 * JsonWriter.toString(json);          // [1,{"a":null}]
 * JsonReader.parse("[1,\n x]");       // SyntaxException: line 2, column 2: expected a value, found 'x'
 * }</pre>
 *
 * <p>Tested by {@code JsonTest}.
 */
@NullMarked
package dev.faultline.checkers.json;

import org.jspecify.annotations.NullMarked;
