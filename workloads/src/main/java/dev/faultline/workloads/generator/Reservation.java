package dev.faultline.workloads.generator;

import java.util.ArrayList;
import java.util.List;

/**
 * A builder that dedicates threads to generators, so that one whose operations hang cannot starve
 * the others: {@code reserve(5, reads).reserve(3, writes).rest(cas)}. Threads are assigned in order
 * from those available to the resulting generator. Within a group, for example, those are the
 * group's threads.
 */
public final class Reservation {

  private record Part(int threadCount, Generator generator) {}

  private final List<Part> parts;

  private Reservation(List<Part> parts) {
    this.parts = parts;
  }

  static Reservation of(int threads, Generator generator) {
    return new Reservation(List.of()).reserve(threads, generator);
  }

  /** Dedicates the next {@code threads} threads to {@code generator}. */
  public Reservation reserve(int threads, Generator generator) {
    if (threads < 0) {
      throw new IllegalArgumentException("cannot reserve " + threads + " threads");
    }
    List<Part> next = new ArrayList<>(parts);
    next.add(new Part(threads, generator));
    return new Reservation(next);
  }

  /**
   * Assigns all remaining threads to {@code generator}, and returns the combined generator. If no
   * threads remain, {@code generator} never runs.
   */
  public Generator rest(Generator generator) {
    return new PartitionedGenerators.Lazy(threads -> {
      Generator[] assigned = new Generator[parts.size() + 1];
      int rank = 0;
      for (int i = 0; i < parts.size(); i++) {
        int end = Math.min(threads.size(), rank + parts.get(i).threadCount());
        assigned[i] =
            new GeneratorDecorators.OnThreads(threads.slice(rank, end), parts.get(i).generator());
        rank = end;
      }
      assigned[parts.size()] =
          new GeneratorDecorators.OnThreads(threads.slice(rank, threads.size()), generator);
      return Generators.any(assigned);
    });
  }
}
