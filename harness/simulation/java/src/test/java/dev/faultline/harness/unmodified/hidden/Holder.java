package dev.faultline.harness.unmodified.hidden;

/** Has a field for all, whose type only this package can name. */
public final class Holder {

  public static final Hidden VALUE = new Hidden();

  private Holder() {}

  static final class Hidden {

    @Override
    public String toString() {
      return "of a hidden type";
    }
  }
}
