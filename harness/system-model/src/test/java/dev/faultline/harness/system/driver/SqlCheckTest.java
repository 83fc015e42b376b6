package dev.faultline.harness.system.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SqlCheckTest {

  private static SqlNames names() {
    SqlNames names = new SqlNames("run/", List.of("kv", "Account", "value"));
    Stream.of("create unique index if not exists i on kv", "create sequence s", "create view w as")
        .forEach(sql -> names.addCreatedBy(SqlToken.split(sql)));
    return names;
  }

  /** A name marked with § must be renamed, and nothing else may change. */
  static Stream<String> allowed() {
    return """
    select v from §kv where k = ? for update
    select §kv.v, 'kv; it''s' from §kv
    select a.v from §kv a join §account b using (k) left join §kv c on c.k = a.k, §account d
    select (select sum(b) from §account) >= ?::numeric(5, 2) from dual
    select extract(year from now()), v is distinct from k from §kv order by k, v limit 1, 2
    select * from (select 1, 2 from §kv) as t(a, b), generate_series(1, 3) g
    with §moved as (delete from §kv returning k, v) insert into §account select §moved.k from §moved
    insert into §kv values (?, ?) on conflict (k) do update set v = §kv.v || excluded.v, n = 1
    insert into §kv (k, v) values (?, ?) on duplicate key update v = concat(v, values(v)), n = 1
    insert or replace into §kv values (nextval('§s'), next value for §s)
    insert into §value value (1)
    merge into §kv key (k) values (?, ?)
    merge into §kv t using (values (?)) as n(k) on t.k = n.k when not matched then insert values (1)
    merge into §kv using dual on (k = ?) when not matched then insert (k, v) values (?, ?)
    insert into §kv as t (k, v) values (?, ?) on conflict (k) do update set v = t.v || excluded.v
    insert into §account select n, 100 from generate_series(1, 5) g(n)
    select n from §kv, unnest(string_to_array(v, ' ')) with ordinality as e(x, n)
    select e from §kv, jsonb_array_elements_text(v::jsonb) e
    select k from §kv order by value for update
    update §kv set v = convert(v, signed) + 1, t = unix_timestamp() where k = ?
    replace into §kv values (?, replace(?, 'a', 'b'))
    update §account set b = b - .5, c = 1.5e3 where id in (select k from §w)
    create table if not exists §kv (k varchar(9) primary key, key j (k)) engine = InnoDB
    create table §account (k int references §kv (k) on delete cascade, check (k > 0))
    create unique index if not exists §i on §kv using btree (lower(k))
    create index on §kv (k)
    create sequence §s start with 1
    create or replace view §w as select §kv.k from §kv
    alter table §kv add column n int
    drop table if exists §kv, §account
    truncate table §kv
    lock table §kv in exclusive mode
    set transaction isolation level serializable
    """
        .lines();
  }

  @ParameterizedTest
  @MethodSource("allowed")
  void renamesTheObjectsOfTheRun(String marked) {
    SqlNames names = names();
    assertThat(SqlCheck.confine(marked.replace("§", ""), names))
        .isEqualTo(marked.replace("§", names.schema() + "_"));
  }

  @Test
  void ignoresLetterCaseQuotesAndComments() {
    SqlNames names = names();
    assertThat(SqlCheck.confine("DROP TABLE/* other */KV,\"Kv\",`ACCOUNT`; -- other", names))
        .isEqualTo("DROP TABLE §kv, §kv , §account ".replace("§", names.schema() + "_"));
  }

  static Stream<String> refused() {
    return """
    drop table other
    drop table kv, other
    drop table /* kv */ other -- kv
    drop table public.kv
    drop table "public" . "kv"
    drop index other_index
    drop sequence other_sequence
    drop view other
    drop function f
    drop database postgres
    drop schema public cascade
    truncate kv, other
    delete from other where k = 'kv'
    delete from only other
    delete other from kv, other
    delete from kv using other
    delete from dual
    insert other select * from kv
    insert into other select * from kv
    update other kv set v = 1
    update kv, other set other.v = 1
    update kv join kv b on 1 = 1, other set v = 1
    update (kv, other) set v = 1
    update app.kv as app set v = 1
    update kv set app.kv.v = 1
    update pg_database set datallowconn = false
    merge into kv using other on 1 = 1 when matched then delete
    with d as (delete from other returning k) select * from kv
    select * from final table (update other set v = 1)
    select * from kv returning, other for update
    select * from kv where k in (table other)
    select * into other from kv
    select * from kv into outfile 'f'
    select 1 from kv drop table other
    select 1 from kv; drop table other
    select pg_terminate_backend(1) from kv
    select set_config('search_path', 'public', false)
    select "setval"('other', 1)
    select public.lower(k) from kv
    select setval('other', 1)
    select nextval('s' || 'x')
    select next value for other
    select other.nextval from kv other
    select * from csvread('f')
    select * from kv join kv b on (1 = 1) and cleanup(1)
    select * from (select 1) t(a), cleanup(1)
    select distinct on (k) cleanup(k) from kv
    select previous value for other
    select 'a\\' from kv -- ', (select 1 from other)
    select $$ ' $$ from other -- '
    select 1 # '
    select 1 /*! from other */
    select 1 /* never closed
    {call cleanup()}
    call cleanup()
    do 'begin drop table other; end'
    create function f() returns int as 'select 1' language sql
    create trigger t before insert on kv for each row delete from other
    create table other (k int)
    create table kv (k int references other)
    create table kv (like other)
    create table kv (k int) inherits (other)
    create table kv partition of other default
    create table kv (k int) engine = federated connection = 'x'
    create table kv (k int) data directory = 'd'
    create index i on other (k)
    create sequence s owned by other.k
    create view w as select * from other
    create extension dblink
    create role r
    alter table kv rename to other
    alter table kv set schema public
    alter table kv add n int, engine = federated
    alter table other add n int
    alter system set fsync = off
    grant all on kv to public
    set search_path = public
    set global read_only = 1
    use app
    flush tables
    vacuum full
    shutdown
    """
        .lines();
  }

  @ParameterizedTest
  @MethodSource("refused")
  void refusesWhatMayReachOtherObjects(String sql) {
    assertThatIllegalArgumentException().isThrownBy(() -> SqlCheck.confine(sql, names()));
  }

  @Test
  void aCommonTableExpressionCannotStandForARealTable() {
    SqlNames names = names();
    assertThat(SqlCheck.confine("with other as (select 1) delete from other", names))
        .endsWith("delete from " + names.schema() + "_other");
  }

  @Test
  void theLeaderQueryMayReadAnythingButChangeNothing() {
    for (String sql :
        List.of(
            "select not pg_is_in_recovery()",
            "select @@global.read_only = 0",
            "select count(*) > 0 from pg_catalog.pg_stat_replication")) {
      assertThatNoException().isThrownBy(() -> SqlCheck.requireReadOnly(sql));
    }
    for (String sql :
        List.of("select pg_promote()", "delete from kv returning true", "select 1 into other")) {
      assertThatIllegalArgumentException().isThrownBy(() -> SqlCheck.requireReadOnly(sql));
    }
  }
}
