/**
 * Support for servers of the etcd v3 API, including the bundled server: clients, status probes and
 * membership changes.
 */
@NullMarked
package dev.faultline.harness.system.etcd;

import org.jspecify.annotations.NullMarked;
