/**
 * Systems that users describe in YAML, and those that come with Faultline. {@link
 * dev.faultline.harness.system.file.SystemFile} reads a file and makes a {@link
 * dev.faultline.harness.system.file.DescribedSystem} of it; {@code docs/reference/system-files.md}
 * lists the keys. {@link dev.faultline.harness.system.file.Systems} and {@link
 * dev.faultline.harness.system.file.Gallery} find a system by its name.
 */
@NullMarked
package dev.faultline.harness.system.file;

import org.jspecify.annotations.NullMarked;
