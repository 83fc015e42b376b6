/**
 * Defines the anomalies, the consistency models that they rule out, and the implications between
 * models.
 *
 * <h2>The problem</h2>
 *
 * A checker finds anomalies, but systems specify their guarantees as consistency models. Three
 * relations connect the two: a model proscribes anomalies, an anomaly is a special case of others,
 * and a model is stronger than others. Together they determine which models an anomaly rules out,
 * and which anomalies violate a given model.
 *
 * <h2>The design</h2>
 *
 * Two enums declare the direct relations. {@link
 * dev.faultline.checkers.transactions.models.Anomaly} lists the more general anomalies that each
 * one implies. {@link dev.faultline.checkers.transactions.models.ConsistencyModel} lists the
 * anomalies that each model proscribes and the weaker models that it implies. {@link
 * dev.faultline.checkers.transactions.models.ModelLattice} computes the transitive closure of both.
 *
 * <p>Sources: PL-1, PL-2, PL-CS, PL-2L, PL-MSR, PL-2+, PL-FCV, PL-SI, PL-2.99, PL-3U, PL-3 and the
 * phenomena G0, G1a–c, G-single, G-SI and G2 are from Adya's thesis (1999). Lost update, write skew
 * and cursor stability are from Berenson et al. (SIGMOD 1995), and the session and strong variants
 * from Daudjee and Salem (VLDB 2006). Read atomic, causal, prefix, parallel snapshot isolation and
 * update atomic are from Cerone, Bernardi and Gotsman (CONCUR 2015), who also show that snapshot
 * isolation forbids the cycles without adjacent anti-dependencies. Monotonic atomic view is from
 * Bailis et al. (VLDB 2013), and the non-transactional models from Viotti and Vukolić (ACM
 * Computing Surveys 2016). Crooks et al. (PODC 2017) give a client-centric account of the same
 * models.
 *
 * <h2>A worked example</h2>
 *
 * <pre>{@code
 * ModelLattice.Impossible ruledOut = ModelLattice.impossible(EnumSet.of(Anomaly.G2_ITEM));
 * ruledOut.not();     // [repeatable-read]: the weakest models that forbid it
 * ruledOut.alsoNot(); // [serializable, strict-serializable, strong-session-serializable]
 * }</pre>
 *
 * <p>Tested by {@code ModelLatticeTest}.
 */
@NullMarked
package dev.faultline.checkers.transactions.models;

import org.jspecify.annotations.NullMarked;
