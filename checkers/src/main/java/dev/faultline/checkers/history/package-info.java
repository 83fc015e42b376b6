/**
 * The history of a run: the operations that each process invoked, and their outcomes.
 *
 * <p><b>Problem.</b> The history is the only evidence of what happened. It is written while faults
 * are being injected, by a harness that may itself be killed. It is read by checkers that need ten
 * million operations in memory, and by people and other tools that have only the file.
 *
 * <p><b>File format.</b> A history file has one JSON object per line. The file order is
 * authoritative, {@code time} (nanoseconds since the start of the run) never decreases, and an
 * event's index is its zero-based line number:
 *
 * <pre>{@code
 * {"index":0,"time":1200,"process":3,"type":"invoke","f":"cas","key":"k7","value":[1,2],"node":"n1"}
 * {"index":1,"time":9800,"process":3,"type":"fail","f":"cas","key":"k7","value":[1,2],"node":"n1",
 *  "error":{"code":"compare-failed","message":"found 5","definite":true}}
 * {"index":2,"time":9900,"process":"nemesis","type":"info","f":"start","value":{"id":"f1","fault":"kill"}}
 * }</pre>
 *
 * <p>Files from other tools need only {@code process}, {@code type}, {@code f} and {@code value}.
 * {@link dev.faultline.checkers.history.HistoryLines} writes this format, and {@link
 * dev.faultline.checkers.history.HistoryReader} reads it, plain or gzipped. A truncated last line
 * is dropped, and an operation that never completed is indeterminate. Any other defect causes a
 * {@link dev.faultline.checkers.history.HistoryFormatException} with the file, line, column and a
 * suggested fix, because a checker must never work on a misread history.
 *
 * <p><b>Other formats.</b> {@link dev.faultline.checkers.history.HistoryImport} splits a file of
 * any syntax into {@code Rows}. Their layout is either that of a named format, or declared by a
 * {@link dev.faultline.checkers.mapping.Mapping}; nothing about it is chosen from results. {@code
 * EventFile} reads rows that are events, and {@code MappedOperations} those that are whole
 * operations. Any other file is refused, and {@link dev.faultline.checkers.history.MappingProposal}
 * writes a mapping for the user to complete. A remaining ambiguity, such as two spellings of a key,
 * is reported as a {@link dev.faultline.checkers.history.Doubt}. Timestamps may go backwards.
 * {@code EventOrderResolver} then determines what is known about the order, without changing any
 * timestamp.
 *
 * <p>Some named formats, such as Porcupine's HTML visualizations, are converted to events while
 * they are read. {@link dev.faultline.checkers.history.HistoryInput} offers the text to each {@code
 * Translator} in turn.
 *
 * <p><b>Memory layout.</b> A {@link dev.faultline.checkers.history.History} is stored in columns:
 * primitive arrays in chunks of 16,384 events. Strings are interned as numbers, and a value that is
 * a small integer or a pair of them is encoded in one {@code long}. An event takes 32 bytes, plus
 * about 20 if it has an {@code error} or {@code meta}. {@link
 * dev.faultline.checkers.history.HistoryBuilder} fills the columns and pairs each completion with
 * its invocation.
 *
 * <pre>{@code
 * History history = HistoryReader.read(Path.of("history.ndjson"));
 * for (int i = 0; i < history.size(); i++) {
 *   if (history.type(i) == EventType.INVOKE && history.counterpart(i) < 0) {
 *     // never completed: it may take effect later, or never
 *   }
 * }
 * }</pre>
 *
 * <p>Tested by {@code GeneratedLayoutsTest}, {@code HistoryReaderTest}, {@code HistoryImportTest},
 * {@code MappingProposalTest} and {@code EventOrderResolverTest}.
 */
@NullMarked
package dev.faultline.checkers.history;

import org.jspecify.annotations.NullMarked;
