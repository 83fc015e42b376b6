/**
 * Checks user-defined rules: queries whose results must satisfy a condition.
 *
 * <p>Built-in models cannot express application invariants, such as the effect of a bank's
 * transfers on all accounts, or which rows a business forbids. The user instead states an
 * invariant, such as "no balance is below 0", and a query that tests it. Clients run the query
 * concurrently with other operations, and the history records both the condition and the result:
 *
 * <pre>{@code
 * {"process":3,"type":"invoke","f":"expect","key":"no-debts","value":">= 0"}
 * {"process":3,"type":"ok","f":"expect","key":"no-debts","value":-5}
 * }</pre>
 *
 * <p>A rule does not depend on the order of operations. One wrong result violates it, and even
 * stale results must satisfy it.
 */
@NullMarked
package dev.faultline.checkers.rules;

import org.jspecify.annotations.NullMarked;
