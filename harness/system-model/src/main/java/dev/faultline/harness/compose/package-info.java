/**
 * Reads a Docker Compose file as a system under test, with one container per service.
 *
 * <p>{@link dev.faultline.harness.compose.ComposeFile} interpolates variables and parses each
 * {@link dev.faultline.harness.compose.Service}. Each key is applied, named in a warning, or
 * refused if ignoring it would test a different system. Also refused is a setting that lets a
 * container change the host, unless the service allows it. {@link
 * dev.faultline.harness.compose.ServiceRoles} presents the services as one system. Nothing in this
 * package contacts Docker.
 *
 * <p>Faults are injected only into the services that are nodes. A scenario can list them; otherwise
 * {@link dev.faultline.harness.compose.ComposeFile#nodes} infers them.
 */
@NullMarked
package dev.faultline.harness.compose;

import org.jspecify.annotations.NullMarked;
