/**
 * The language in which users declare what the fields of a recorded history mean.
 *
 * <p><b>Problem.</b> Every recorder has its own layout. Its meaning cannot be inferred from the
 * file: a bug changes the results, and so could select a reading in which it is invisible.
 *
 * <p><b>Design.</b> A {@link dev.faultline.checkers.mapping.Mapping} is a YAML file of rules
 * without expressions. It is compiled once. {@link dev.faultline.checkers.mapping.Fields} copies
 * the fields that it names from a row into an array, which the rules then index, and notices any
 * other field. The package {@code history} reads the rows and builds the events.
 *
 * <p>Tested by {@code MappingTest} and {@code GeneratedLayoutsTest}.
 */
@NullMarked
package dev.faultline.checkers.mapping;

import org.jspecify.annotations.NullMarked;
