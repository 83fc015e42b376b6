package dev.faultline.harness.linux.stack;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DemanglerTest {

  @ParameterizedTest
  @CsvSource({
    "fsync, fsync",
    "flush.isra.0, flush",
    "memcpy@@GLIBC_2.14, memcpy",
    "_ZL5flushi, flush",
    "_ZN5store3Log4SyncEb, store::Log::Sync",
    "_ZNK5store3Log4nameB5cxx11Ev, store::Log::name",
    "_ZN5store3LogD2Ev, store::Log::~Log",
    "_ZN12_GLOBAL__N_14File5CloseEv, (anonymous namespace)::File::Close",
    "_ZNSt6vectorIN5store5EntryESaIS1_EE9push_backERKS1_, std::vector::push_back",
    "_ZN5store4RingILi16EE3putEv, store::Ring::put",
    "_ZZN5store3runEvENKUlvE_clEv, store::run::{local}",
    "_ZN3std2fs4File8sync_all17h0123456789abcdefE, std::fs::File::sync_all",
    "_ZN3wal3run28_$u7b$$u7b$closure$u7d$$u7d$17h0123456789abcdefE, wal::run::{{closure}}",
    "_RNvNtCs1234_3wal3log6append, wal::log::append",
    "_RNvMNtCs1234_3wal3logNtB2_3Log4sync, wal::log::Log::sync",
    "_RNCINvCs1234_3wal3runmE0B4_, wal::run::{closure}",
    "_ZN5store, _ZN5store",
    "_RB_, _RB_"
  })
  void extractsTheQualifiedName(String symbol, String name) {
    assertThat(Demangler.demangle(symbol)).isEqualTo(name);
  }
}
