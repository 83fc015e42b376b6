// Kernel asynchronous I/O. It leaves a synced and an unsynced write in the file "log".
#include "show.h"
#include <linux/aio_abi.h>

static aio_context_t context;
static long submit(struct iocb *request) { return syscall(SYS_io_submit, context, 1, &request); }
static long events(long min, struct io_event *to, struct timespec *timeout) { return syscall(SYS_io_getevents, context, min, 4, to, timeout); }
static void finish(const char *what, struct iocb *request) {
    struct io_event e[4]; long n = events(1, e, 0);
    printf("%s: %ld event, data %lld, same request %d, result %lld\n", what, n, e->data, e->obj == (uintptr_t) request, e->res);
}
static void run(const char *what, struct iocb request) { if (show_result(what, submit(&request)) == 1) finish(what, &request); }
static struct iocb io(int opcode, int fd, void *buffer, long length, long offset) {
    return (struct iocb) {.aio_data = 7, .aio_lio_opcode = opcode, .aio_fildes = fd, .aio_buf = (uintptr_t) buffer, .aio_nbytes = length, .aio_offset = offset};
}

int main(void) {
    char text[16] = ""; struct io_event e[4]; uint64_t count; int ends[2];
    SHOW(syscall(SYS_io_setup, 0, &context)); SHOW(syscall(SYS_io_setup, 8, &context)); SHOW(syscall(SYS_io_setup, 8, &context));
    int fd = open("log", O_RDWR | O_CREAT, 0600);
    run("pwrite", io(IOCB_CMD_PWRITE, fd, "syn", 3, 0));
    run("pwritev", io(IOCB_CMD_PWRITEV, fd, (struct iovec[]) {{"c", 1}, {"ed", 2}}, 2, 3));
    run("fdsync", io(IOCB_CMD_FDSYNC, fd, 0, 0, 0));
    run("pread", io(IOCB_CMD_PREAD, fd, text, 9, 1)); puts(text);
    run("bad descriptor", io(IOCB_CMD_PREAD, 99, text, 9, 0)); run("bad opcode", io(42, fd, text, 9, 0));
    run("read-only", io(IOCB_CMD_PWRITE, open("log", O_RDONLY), text, 1, 0));
    SHOW(events(0, e, 0)); SHOW(events(1, e, &(struct timespec) {0, 10000000})); SHOW(events(5, e, 0));

    struct iocb good = io(IOCB_CMD_PWRITE, fd, " lost", 5, 6), bad = io(IOCB_CMD_PREAD, 99, text, 1, 0), *both[] = {&good, &bad};
    good.aio_flags = IOCB_FLAG_RESFD; good.aio_resfd = eventfd(0, 0);
    SHOW(syscall(SYS_io_submit, context, 2, both)); SHOW(read(good.aio_resfd, &count, 8)); SHOW(count); finish("notified", &good);

    pipe(ends);
    struct iocb readable = io(IOCB_CMD_POLL, ends[0], (void *) POLLIN, 0, 0);
    SHOW(submit(&readable)); SHOW(events(0, e, 0)); SHOW(syscall(SYS_io_cancel, context, &readable, e)); finish("cancelled", &readable);
    SHOW(submit(&readable)); write(ends[1], "x", 1); SHOW(events(1, e, 0)); SHOW(e->res & POLLIN);
    SHOW(syscall(SYS_io_destroy, context)); SHOW(submit(&good));
    return 0;
}
