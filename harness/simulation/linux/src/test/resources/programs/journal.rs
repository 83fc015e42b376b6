// Syncs a file from a trait method of a generic type, on a second thread.
use std::{fs::File, hint::black_box, marker::PhantomData, thread};

trait Store {
    fn commit(&self) -> bool;
}

struct Log<Record>(File, PhantomData<Record>);

impl<Record> Store for Log<Record> {
    #[inline(never)]
    fn commit(&self) -> bool {
        self.0.sync_all().is_ok()
    }
}

#[inline(never)]
fn serve(store: &dyn Store) {
    for _ in 0..black_box(3) {
        println!("{}", if store.commit() { "committed" } else { "failed" });
    }
}

fn main() {
    let log = Log::<u32>(File::create("log").unwrap(), PhantomData);
    thread::spawn(move || serve(black_box(&log))).join().unwrap();
}
