/**
 * Systems defined in YAML system files, both user-written and built in. {@link
 * dev.faultline.harness.system.file.SystemFile} parses a file into a {@link
 * dev.faultline.harness.system.model.SystemDescription}; {@code docs/reference/system-files.md}
 * lists the keys. {@link dev.faultline.harness.system.file.Systems} and {@link
 * dev.faultline.harness.system.file.BuiltInSystems} look up a system by name.
 */
@NullMarked
package dev.faultline.harness.system.file;

import org.jspecify.annotations.NullMarked;
