// Syncs a file from a virtual method of a class template, on a second thread.
#include <fcntl.h>
#include <unistd.h>

#include <cstdio>
#include <thread>

namespace journal {

struct Store {
  virtual bool commit() = 0;
};

template <typename Record> struct Log : Store {
  int file = open("log", O_CREAT | O_WRONLY, 0644);
  __attribute__((noinline)) bool commit() override { return fsync(file) == 0; }
};

__attribute__((noinline, noclone)) void serve(Store *store) {
  for (int i = 0; i < 3; i++) {
    std::puts(store->commit() ? "committed" : "failed");
  }
}

} // namespace journal

int main() {
  journal::Log<int> log;
  std::thread([&] { journal::serve(&log); }).join();
}
