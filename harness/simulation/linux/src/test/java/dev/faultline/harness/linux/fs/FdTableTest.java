package dev.faultline.harness.linux.fs;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FdTableTest {

  private static final class Thing extends OpenFile {

    int ends;

    @Override
    public void close() {
      ends++;
    }
  }

  private final FdTable files = new FdTable();

  @Test
  void aFileGetsTheLowestFreeDescriptor() {
    int first = add(new Thing(), false);
    int second = add(new Thing(), false);
    int third = add(new Thing(), false);
    files.close(second);

    assertThat(first).isEqualTo(FdTable.FIRST_EMULATED);
    assertThat(third).isEqualTo(FdTable.FIRST_EMULATED + 2);
    assertThat(add(new Thing(), false)).isEqualTo(second);
  }

  @Test
  void aFileClosesWithItsLastDescriptor() {
    Thing thing = new Thing();
    int number = add(thing, false);
    files.put(1, thing, false);
    FdTable child = files.fork();

    files.closeAll();
    child.close(number);
    assertThat(thing.ends).isZero();
    child.close(1);
    assertThat(thing.ends).isEqualTo(1);
    assertThat(child.close(1)).isFalse();
  }

  @Test
  void reinstallingAFileAtItsDescriptorKeepsItOpen() {
    Thing thing = new Thing();
    int number = add(thing, false);
    files.put(number, thing, false);
    assertThat(thing.ends).isZero();
  }

  @Test
  void execClosesCloseOnExecDescriptors() {
    Thing kept = new Thing();
    Thing closed = new Thing();
    int first = add(closed, true);
    int second = add(kept, true);
    files.setCloseOnExec(second, false);

    files.exec();

    assertThat(files.get(first)).isNull();
    assertThat(files.get(second)).isSameAs(kept);
    assertThat(closed.ends).isEqualTo(1);
  }

  private int add(OpenFile file, boolean isCloseOnExec) {
    int fd = files.lowestFree(0);
    files.put(fd, file, isCloseOnExec);
    return fd;
  }
}
