# Loads the book argv[1] into SQLite, and prints the CPU milliseconds of one operation of each kind as JSON.
# The other arguments are the names to search for.
import csv, json, sqlite3, sys, time

db, names, ms = sqlite3.connect("floor.db", isolation_level=None), sys.argv[2:], {}

def timed(kind, n, work):
    start = time.process_time()
    for i in range(n): work(i)
    ms[kind] = (time.process_time() - start) / n * 1e3

def query(sql, args=lambda i: ()): return lambda i: db.execute(sql, args(i)).fetchall()

def load(_):
    db.executescript("""pragma journal_mode=wal; pragma synchronous=full; begin;
        create table person(id integer primary key, area int, hamlet, home int, address, type, line int, name, relation, sex, born,
            ethnicity, number, insurance, schooling, marital, residence);
        create table change(id integer primary key, person, at, field, value); create index change_person on change(person);
        create index person_home on person(area, home, line); create index person_number on person(number); create index person_insurance on person(insurance);
        create virtual table words using fts5(name, born, content=person, content_rowid=id, tokenize='unicode61 remove_diacritics 2');""")
    db.executemany("insert into person values(null" + ",?" * 16 + ")", list(csv.reader(open(sys.argv[1], encoding="utf-8")))[1:])
    for sql in "insert into words(words) values('rebuild')", "commit", "pragma wal_checkpoint(truncate)": db.execute(sql)

def save(i):
    db.execute("begin immediate")
    db.execute("insert into change values(null, ?, ?, 'insurance', ?)", (some[i][0], time.time(), str(i)))
    db.execute("update person set insurance=? where id=?", (f"GD464{i:010}", some[i][0]))
    db.execute("commit")

def backup(_):
    copy = sqlite3.connect("floor-copy.db")
    db.backup(copy)
    copy.execute("pragma integrity_check").fetchall()

timed("import", 1, load)
some = db.execute("select id, number, area, home from person where number != '' order by id * 7919 % 10007 limit 200").fetchall()
timed("save", len(some), save)
timed("backup", 1, backup)
timed("export", 1, lambda _: csv.writer(open("floor.csv", "w", encoding="utf-8")).writerows(db.execute("select * from person")))
timed("search", 30, query("select p.* from words join person p on p.id=words.rowid where words match ? order by p.name limit 50", lambda i: (names[i % len(names)],)))
timed("number", len(some), query("select * from person where number=?", lambda i: some[i][1:2]))
timed("household", len(some), query("select * from person where area=? and home=? order by line", lambda i: some[i][2:]))
age = f"({time.localtime().tm_year}-substr(born,-4))"
timed("count", 3, query(f"select count(*), sum(sex='Nam'), sum(line=1), sum(sex='Nữ' and {age} between 15 and 49), sum({age}>=60) from person"))
timed("cross", 3, query(f"select ethnicity, sex, {age}/5, count(*) from person group by 1, 2, 3"))
print(json.dumps(ms))
