#!/usr/bin/env bash
# Records what runtimes print when a program crashes: record.sh go rust java dotnet python erlang c go_fatal task_group nodejs glog
# Each program crashes in `install` and in `hand over`. It is built twice, the second time with other line numbers and another value.
# Go needs zap and logrus in GOPATH, for example Debian's packages with GO111MODULE=off GOPATH=/usr/share/gocode.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
ulimit -c 0

# source_file NAME: writes standard input to a file, with empty lines in place of each "PAD".
source_file() { sed "s/^PAD\$/$padding/" > "$1"; }

# record KIND COMMAND...: the command gets the kind, the place and the value.
record() {
  local kind=$1 place output code
  shift
  for place in install handover; do
    code=0
    output=$("$@" "$kind" "$place" "$value" 2>&1) || code=$?
    printf '=== %s %s %s\n%s\n' "$kind" "$place" "$code" "$output"
  done
}

record_go() {
  source_file main.go <<'END'
package main
import ("errors"; "fmt"; "log"; "os"; "time"; "github.com/sirupsen/logrus"; "go.uber.org/zap")
PAD
type Node struct{ next *Node; term int }
type raftLogger struct{}
func (raftLogger) Panicf(format string, values ...any) { log.Panicf(format, values...) }
var kind, value = os.Args[1], os.Args[3]
var logger, _ = zap.NewProduction()
func (n *Node) install() {
	switch kind {
	case "nil", "goroutines": n.next.term++
	case "log": raftLogger{}.Panicf("cannot apply %q", value)
	case "zap": logger.Panic("cannot apply", zap.String("value", value))
	case "zap-fatal": logger.Fatal("cannot apply", zap.Error(errors.New("no entry " + value)))
	case "logrus": logrus.WithField("value", value).Panic("cannot apply")
	case "again": defer func() { panic(fmt.Sprint("cleanup after ", recover())) }(); n.next.term++
	}
}
PAD
func (n *Node) handOver() {
	switch kind {
	case "nil", "goroutines": n.next.term--
	case "log": raftLogger{}.Panicf("cannot apply %q", value)
	case "zap": logger.Panic("cannot apply", zap.String("value", value))
	case "zap-fatal": logger.Fatal("cannot apply", zap.Error(errors.New("no entry " + value)))
	case "logrus": logrus.WithField("value", value).Panic("cannot apply")
	case "again": defer func() { panic(fmt.Sprint("cleanup after ", recover())) }(); n.next.term--
	}
}
func main() {
	for i := 0; i < 5; i++ { go func() { time.Sleep(time.Minute) }() }
	go func() { if os.Args[2] == "install" { new(Node).install() } else { new(Node).handOver() } }()
	time.Sleep(time.Minute)
}
END
  go build -trimpath -o node main.go
  for kind in nil log zap zap-fatal logrus again; do record "$kind" ./node; done
  record goroutines env GOTRACEBACK=all ./node
}

record_rust() {
  source_file main.rs <<'END'
PAD
mod snapshot { pub fn install(value: &str) { include!("snapshot.rs") } }
mod transfer { pub fn hand_over(value: &str) { include!("transfer.rs") } }
fn main() {
    let words: Vec<String> = std::env::args().collect();
    if words[2] == "install" { snapshot::install(&words[3]) } else { transfer::hand_over(&words[3]) }
}
END
  for file in snapshot.rs transfer.rs; do printf 'PAD\nErr::<(), _>(value).unwrap()\n' | source_file "$file"; done
  rustc -g --crate-name node -o node main.rs
  record plain env -u RUST_BACKTRACE ./node
  record backtrace env RUST_BACKTRACE=1 ./node
  record full env RUST_BACKTRACE=full ./node
}

record_java() {
  source_file Node.java <<'END'
package kv;
import java.util.*;
import java.util.concurrent.*;
PAD
public class Node {
    static String kind, value;
    static void install() { if (kind.equals("assert")) assert false : "no entry " + value; Integer.parseInt(value); }
    static void handOver() { if (kind.equals("assert")) assert false : "no entry " + value; Integer.parseInt(value); }
    public static void main(String[] words) throws Exception {
        kind = words[0];
        value = words[2];
        Runnable work = words[1].equals("install") ? () -> install() : () -> handOver();
        if (kind.equals("cause")) CompletableFuture.runAsync(work).get(); else work.run();
    }
}
END
  javac -d . Node.java
  for kind in plain assert cause; do record "$kind" java -ea kv.Node; done
}

record_dotnet() {
  source_file Node.cs <<'END'
namespace Kv;
PAD
static class Node
{
    static string kind = "", value = "";
    static void Install() { if (kind == "fail-fast") Environment.FailFast($"no entry {value}"); int.Parse(value); }
    static void HandOver() { if (kind == "fail-fast") Environment.FailFast($"no entry {value}"); int.Parse(value); }
    static async Task InstallAsync() { await Task.Yield(); _ = new Dictionary<string, int>()[value]; }
    static async Task HandOverAsync() { await Task.Yield(); _ = new Dictionary<string, int>()[value]; }
    static void Main(string[] words)
    {
        (kind, value) = (words[0], words[2]);
        if (kind == "inner") (words[1] == "install" ? InstallAsync() : HandOverAsync()).Wait();
        if (words[1] == "install") Install(); else HandOver();
    }
}
END
  echo '<Project Sdk="Microsoft.NET.Sdk"><PropertyGroup><OutputType>Exe</OutputType><TargetFramework>net11.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings></PropertyGroup></Project>' > node.csproj
  dotnet build node.csproj -o out >&2
  for kind in plain inner fail-fast; do record "$kind" dotnet out/node.dll; done
}

record_python() {
  source_file node.py <<'END'
import json, sys
PAD
kind, place, value = sys.argv[1:]
def install():
    assert kind != "assert"
    return json.loads(value) if kind == "library" else {}[value]
def hand_over():
    assert kind != "assert"
    return json.loads(value) if kind == "library" else {}[value]
try:
    install() if place == "install" else hand_over()
except KeyError as error:
    if kind == "cause":
        raise RuntimeError("the node stops") from error
    raise
END
  for kind in plain assert library cause; do record "$kind" /usr/bin/python3 node.py; done
}

record_erlang() {
  source_file kv.erl <<'END'
-module(kv).
-export([main/1, init/1, handle_cast/2, callback_mode/0, handle_event/4]).
PAD
install(Value) -> {ok, _} = {maps:get(Value, #{}), installed}.
hand_over(Value) -> {ok, _} = {maps:get(Value, #{}), handed_over}.
work("install", Value) -> install(list_to_binary(Value));
work(_, Value) -> hand_over(list_to_binary(Value)).
init(statem) -> {ok, follower, []};
init(State) -> {ok, State}.
handle_cast({"stop", _, Value}, State) -> {stop, {connection_lost, Value}, State};
handle_cast({"refused", _, Value}, _) -> {ok, _} = lists:last([{error, {lists:duplicate(20, Value), econnrefused}}]);
handle_cast({"call", _, Value}, _) -> gen_server:call(peer, Value);
handle_cast({_, Place, Value}, _) -> work(Place, Value).
callback_mode() -> handle_event_function.
handle_event(cast, {Place, Value}, _, _) -> work(Place, Value).
finish() -> timer:sleep(2000), logger_std_h:filesync(default), halt().
main(["statem", Place, Value]) -> {ok, Server} = gen_statem:start(kv, statem, []), gen_statem:cast(Server, {Place, Value}), finish();
main(["boot", Place, Value]) -> work(Place, Value);
main(["process", Place, Value]) -> spawn(fun() -> work(Place, Value) end), finish();
main(["proc_lib", Place, Value]) -> proc_lib:spawn(fun() -> work(Place, Value) end), finish();
main([Kind, Place, Value]) ->
    {ok, Server} = gen_server:start({local, store}, kv, [], []),
    gen_server:cast(Server, {Kind, Place, Value}), finish().
END
  erlc kv.erl
  export ERL_CRASH_DUMP_SECONDS=0
  for kind in process proc_lib server statem boot stop call refused; do record "$kind" erl -noshell -run kv main; done
  record one-line erl -noshell -kernel logger '[{handler,default,logger_std_h,#{formatter=>{logger_formatter,#{}}}}]' -run kv main
}

record_c() {
  source_file node.c <<'END'
#include <assert.h>
#include <string.h>
PAD
static void install(const char *entry) { assert(entry == NULL); }
static void hand_over(const char *entry) { assert(entry == NULL); }
int main(int count, char **words) { (strcmp(words[2], "install") ? hand_over : install)(words[3]); }
END
  gcc -o node node.c
  record assert ./node
  sed -e 's/^static void \(.*\)/namespace kv { template <class T> void \1 }/' \
    -e 's/? hand_over : install/? kv::hand_over<int> : kv::install<int>/' node.c > node.cpp
  g++ -o node node.cpp
  record c++ ./node
}

record_go_fatal() {
  source_file main.go <<'END'
package main
import ("log"; "os")
PAD
func main() {
	log.Printf("node %s is ready", os.Args[3])
	if os.Args[1] == "after-error" { log.Print("raft error: heartbeat to peer failed") }
	if os.Args[2] == "install" { log.Fatalf("snapshot %q is older than the log", os.Args[3]) }
	log.Fatalf("successor %q is no voter", os.Args[3])
}
END
  GO111MODULE=off go build -o node main.go
  for kind in plain after-error; do record "$kind" ./node; done
}

record_task_group() {
  source_file node.py <<'END'
import asyncio, sys
PAD
async def install(): assert not sys.argv[3]
async def hand_over(): assert not sys.argv[3]
async def main():
    async with asyncio.TaskGroup() as tasks:
        tasks.create_task(install() if sys.argv[2] == "install" else hand_over())
asyncio.run(main())
END
  record assert /usr/bin/python3 node.py
}

record_nodejs() {
  source_file node.js <<'END'
PAD
class Node {
  install() { return this.next.term; }
  handOver() { return this.next.term; }
}
setTimeout(() => process.argv[3] === "install" ? new Node().install() : new Node().handOver());
END
  record plain node node.js
}

record_glog() {
  source_file node.cc <<'END'
#include <glog/logging.h>
#include <string>
PAD
namespace kv {
int *next;
void install(bool crashes, const char *value) { if (crashes) ++*next; LOG(FATAL) << "cannot apply " << value; }
void hand_over(bool crashes, const char *value) { if (crashes) --*next; LOG(FATAL) << "cannot apply " << value; }
}
int main(int, char **words) {
  FLAGS_logtostderr = true;
  google::InitGoogleLogging(words[0]);
  google::InstallFailureSignalHandler();
  (std::string(words[2]) == "install" ? kv::install : kv::hand_over)(std::string(words[1]) == "segfault", words[3]);
}
END
  g++ -o node node.cc -lglog
  for kind in fatal segfault; do record "$kind" ./node; done
}

for language in "$@"; do
  {
    padding='' value=v17
    "record_$language"
    padding='\n\n\n\n\n\n\n\n\n\n\n' value=load-203
    "record_$language"
  } | tr -d '\r' | sed "s,$work,/src/kv,g" > "$here/$language.txt"
done
