/**
 * Reads and writes EDN, the notation of Jepsen's and Knossos's histories, as {@link
 * dev.faultline.checkers.json.Json} values.
 *
 * <p><b>Problem.</b> Most existing histories are Jepsen's {@code history.edn} files. They use only
 * a small part of EDN, but they are large and sometimes edited by hand, so errors must be reported
 * with a line and column.
 *
 * <p><b>Design.</b> {@link dev.faultline.checkers.edn.EdnReader} reads values from a stream one at
 * a time, and maps each EDN type to the nearest JSON type. Keywords, symbols and characters become
 * strings without their prefix. Lists and vectors become arrays, and sets sorted arrays. A ratio
 * becomes a string, and a tagged value loses its tag. Map keys become strings; if two differ only
 * in type, the second keeps its type marker. Invalid literals are kept as strings, and the reader
 * reports their positions. A caller that needs the types of a sequence's elements can supply a
 * callback. The reader can read back everything that {@link dev.faultline.checkers.edn.EdnWriter}
 * writes.
 *
 * <pre>{@code
 * {:process 0, :type :invoke, :f :cas, :value [1 2], :time 1200}
 * }</pre>
 *
 * <p>Tested by {@code EdnReaderTest}.
 */
@NullMarked
package dev.faultline.checkers.edn;

import org.jspecify.annotations.NullMarked;
