package dev.faultline.nemeses;

/**
 * The directed link that carries messages from one node to another, regardless of which node opened
 * the connection.
 */
public record Link(String from, String to) implements Comparable<Link> {

  public Link {
    if (from.equals(to)) {
      throw new IllegalArgumentException(
          "a link needs two different nodes, but both ends are " + from);
    }
  }

  /** Returns the link in the opposite direction. */
  public Link reverse() {
    return new Link(to, from);
  }

  @Override
  public int compareTo(Link other) {
    int byFrom = from.compareTo(other.from);
    return byFrom != 0 ? byFrom : to.compareTo(other.to);
  }

  @Override
  public String toString() {
    return from + "->" + to;
  }
}
