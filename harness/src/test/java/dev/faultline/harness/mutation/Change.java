package dev.faultline.harness.mutation;

/** What a mutant does to the answers of one method. */
sealed interface Change
    permits FieldChange,
        Limit,
        ServerBug,
        Change.NoFragments,
        Change.ErrorChange,
        Change.SuccessToError {

  String describe();

  /** How an error is changed. */
  enum ErrorEdit {
    OTHER_CODE,
    OTHER_TEXT,
    TO_SUCCESS
  }

  /** Changes the errors whose text contains {@code text}. */
  record ErrorChange(String text, ErrorEdit edit) implements Change {
    @Override
    public String describe() {
      return "error '" + text + "' " + edit;
    }
  }

  /** Joins the fragments of a watch response. */
  record NoFragments() implements Change {
    @Override
    public String describe() {
      return "without fragments";
    }
  }

  /** Returns an error although etcd has executed the request. */
  record SuccessToError() implements Change {
    @Override
    public String describe() {
      return "success TO_ERROR";
    }
  }
}
