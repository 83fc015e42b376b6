/**
 * The one description of a system under test, however it was supplied. A {@link
 * dev.faultline.harness.system.model.SystemDescription} is a set of roles; a single program is one
 * role without a name.
 *
 * <p>A property common to all roles is a component of {@link
 * dev.faultline.harness.system.model.RoleDescription}. A feature that only some roles or systems
 * support is an {@link dev.faultline.harness.system.model.Ability}, which callers look up by its
 * type. They never ask where a description came from.
 *
 * <p>This package is internal. Users implement {@link
 * dev.faultline.harness.system.SystemUnderTest}, which {@link
 * dev.faultline.harness.system.model.SystemAdapter} converts.
 */
@NullMarked
package dev.faultline.harness.system.model;

import org.jspecify.annotations.NullMarked;
