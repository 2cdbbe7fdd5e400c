using System.Text;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Formats;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Models;
using RaftTorture.Checking.Streaming;
using RaftTorture.Checking.Transactions;

namespace RaftTorture.Checking.Tests;

internal sealed class HistoryCheckTests
{
    private const string Write = "1 invoke write k 7\n1 ok\n";

    /// <summary>For each model, an operation that only changes the state (null if there is none), and one that observes it.</summary>
    private static readonly Dictionary<string, (string? Change, string Read)> Examples = new()
    {
        ["register"] = ("write k 7\n1 ok", "read k\n1 ok 7"),
        ["cas-register"] = ("write k 7\n1 ok", "cas k [8,9]\n1 fail cas-miss"),
        ["versioned-register"] = ("write k [null,7]\n1 ok", "write k [null,8]\n1 ok [2,8]"),
        ["kv"] = ("append k a\n1 ok", "get k\n1 ok a"),
        ["set"] = ("add k 7\n1 ok", "contains k 7\n1 ok true"),
        ["counter"] = ("add k 7\n1 ok", "read k\n1 ok 7"),
        ["append-list"] = ("append k 7\n1 ok", "read k\n1 ok [7]"),
        ["mutex"] = (null, "acquire k\n1 ok"),
        ["fenced-lock"] = (null, "acquire k\n1 ok 7"),
        ["queue"] = ("enqueue k 7\n1 ok", "dequeue k\n1 ok 7"),
        ["unordered-queue"] = ("enqueue k 7\n1 ok", "dequeue k\n1 ok 7"),
        ["multi-register"] = ("txn k [[w,x,7],[w,x,7]]\n1 ok", "txn k [[r,x,null]]\n1 ok [[r,x,7]]"),
        ["bank"] = ("transfer k [0,1,2]\n1 ok", "read k\n1 ok [3,2]"),
        ["txn-append"] = ("txn k [[append,x,7]]\n1 ok", "txn k [[r,x,null]]\n1 ok [[r,x,[7]]]"),
        ["txn-register"] = ("txn k [[w,x,7]]\n1 ok", "txn k [[r,x,null]]\n1 ok [[r,x,7]]"),
        ["etcd"] = (null, "txn k [[],[[put,x,7,0]],[]]\n1 ok [2,then,[[0]]]"),
        ["total-queue"] = (null, "dequeue k\n1 ok"),
        ["set-full"] = ("add k 7\n1 ok", "read k\n1 ok [7]"),
        ["counter-bounds"] = ("add k 7\n1 ok", "read k\n1 ok 7"),
        ["bank-total"] = ("transfer k [0,1,2]\n1 ok", "read k\n1 ok [3,2]"),
        ["bank-overdraft"] = ("transfer k [0,1,2]\n1 ok", "read k\n1 ok [-2,2]"),
    };

    private static IEnumerable<string> Models => ModelCatalog.Names;

    [Test]
    public void A_file_gives_its_verdict_model_format_counts_and_notices()
    {
        var result = Run("""
            {:process 0, :type :invoke, :f :write, :key "a", :value "x"}
            {:process 0, :type :ok, :f :write, :key "a", :value "x"}
            {:process :nemesis, :type :info, :f :kill}
            {:process 1, :type :invoke, :f :read, :key "b"}
            {:process 1, :type :ok, :f :read, :key "b", :value ""}
            {:process 1, :ty
            """);

        Assert.That((result.Verdict.Validity, result.Format), Is.EqualTo((Validity.Unknown, HistoryFormat.Edn)));
        Assert.That((result.Model, result.IsModelRecognised, result.Initial), Is.EqualTo(("cas-register", true, Value.Of(""))));
        Assert.That((result.Operations, result.Keys), Is.EqualTo((2, 2)));
        Assert.That(result.Notices, Has.One.Contains("last line is incomplete").And.One.Contains("read as the empty text"));
    }

    [Test]
    public void An_answer_that_the_model_cannot_read_is_reported_with_its_line_in_the_file() => Assert.That(
        () => Run("{:process 0, :type :invoke, :f :read}\n\n\n{:process 0, :type :ok, :f :read, :value \"x\"}\n", "counter"),
        Throws.TypeOf<HistoryFormatException>().With.Message.EqualTo("history line 4: this read must return a number, not \"x\""));

    [TestCase(null, false, "Model", "the operations add do not identify the model")]
    [TestCase("stack", false, "Model", "unknown model 'stack'")]
    [TestCase("bank", false, "Initial", "model bank: a bank needs initial balances")]
    [TestCase("set", true, "Consistency", "a consistency level applies only to transactions, but the model is set")]
    public void An_invalid_option_is_named_in_the_error(string? model, bool hasLevel, string option, string why)
    {
        var options = new HistoryCheckOptions { Model = model, Consistency = hasLevel ? ConsistencyLevel.StrictSerializable : null };

        var error = Assert.Throws<HistoryCheckOptionException>(() => HistoryCheck.Run(Story.Of("1 invoke add k 7\n1 ok"), options))!;

        Assert.That(error.Option, Is.EqualTo(option));
        Assert.That(error.Message, Does.StartWith(why).And.Not.Contain("Parameter"));
    }

    [TestCase("strict-serializable", Validity.Invalid)]
    [TestCase("serializable", Validity.Valid)]
    public void A_consistency_level_decides_whether_a_stale_read_is_allowed(string level, Validity validity)
    {
        var history = Story.Of("1 invoke txn k [[w,x,7]]\n1 ok\n2 invoke txn k [[r,x,null]]\n2 ok");

        var result = HistoryCheck.Run(history, new HistoryCheckOptions { Consistency = ConsistencyLevel.Parse(level) });

        Assert.That((result.Verdict.Validity, result.Model, result.SpansKeys), Is.EqualTo((validity, "multi-register", true)));
    }

    [Test]
    public void At_a_level_without_real_time_order_a_read_may_observe_a_write_that_starts_later()
    {
        var history = Story.Of("1 invoke txn k [[r,x,null]]\n1 ok [[r,x,7]]\n2 invoke txn k [[w,x,7]]\n2 ok");

        var result = HistoryCheck.Run(history, new HistoryCheckOptions { Consistency = ConsistencyLevel.Parse("serializable") });

        Assert.That(result.Verdict.Validity, Is.EqualTo(Validity.Valid));
    }

    [Test]
    public void An_alias_names_the_same_model() =>
        Assert.That(HistoryCheck.Run([], new HistoryCheckOptions { Model = "kv-append" }).Model, Is.EqualTo("kv"));

    [Test]
    public void Without_a_successful_operation_no_model_is_valid(
        [ValueSource(nameof(Models))] string model, [Values("empty", "nemesis", "invoke", "fail", "info")] string kind)
    {
        var invocation = $"1 invoke {Examples[model].Read.Split('\n')[0]}";
        var history = kind switch
        {
            "empty" => [],
            "nemesis" => [Story.Of("1 invoke kill n1")[0] with { Process = ProcessId.Nemesis, Type = EventType.Info }],
            "invoke" => Story.Of(invocation),
            _ => Story.Of($"{invocation}\n1 {kind}"),
        };

        var verdict = HistoryCheck.Run(history, OptionsFor(model)).Verdict;

        Assert.That(verdict.Parts.Select(part => part.Validity), Is.EqualTo([Validity.Unknown, Validity.Unknown]));
        Assert.That(verdict.Summary, Does.Match("^no (operation was invoked|[a-z]+ succeeded, of 1 invoked(; one .*(refused|timeout))?)$"));
    }

    [TestCaseSource(nameof(Models))]
    public void A_change_counts_as_tested_only_if_it_is_read(string model)
    {
        var (change, read) = Examples[model];
        var changed = change is null ? "" : $"1 invoke {change}\n";

        var (unread, seen) = (Judge(model, changed), Judge(model, $"{changed}1 invoke {read}"));

        Assert.That((unread.Validity, seen.Validity), Is.EqualTo((Validity.Unknown, Validity.Valid)), seen.Summary);
        if (change is not null)
            Assert.That(unread.Summary, Does.StartWith("nothing was tested: 1 change was acknowledged, but no read"));
    }

    [TestCase("1 invoke read k\n1 ok []\n1 invoke add k 7\n1 ok", Validity.Unknown, TestName = "A_read_before_all_changes_tests_none")]
    [TestCase("1 invoke read k\n2 invoke add k 7\n1 ok [7]\n2 ok", Validity.Valid, TestName = "A_read_concurrent_with_a_change_tests_it")]
    [TestCase("1 invoke add j 6\n1 ok\n1 invoke add k 7\n1 ok\n1 invoke read k\n1 ok [7]", Validity.Valid,
        TestName = "A_key_may_stay_unread")]
    [TestCase("1 invoke read k\n1 ok [8]\n1 invoke add k 7\n1 ok", Validity.Invalid, TestName = "A_violation_needs_no_more_evidence")]
    public void Whether_anything_was_tested_is_decided_over_all_keys(string story, Validity validity) =>
        Assert.That(Judge("set", story).Validity, Is.EqualTo(validity));

    [Test]
    public void Reads_whose_result_is_unknown_test_nothing()
    {
        var options = new HistoryCheckOptions { Meaning = new HistoryMeaning(NullRead.Unknown, CasFail.Never) };

        var verdict = HistoryCheck.Run(Story.Of($"{Write}1 invoke read k\n1 ok null"), options).Verdict;

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown));
    }

    [TestCase("[[:w 5 2]]", Validity.Unknown)]
    [TestCase("[[:r 5 nil]]", Validity.Valid)]
    public void At_least_one_independent_key_must_be_read(string second, Validity validity) => Assert.That(
        Run($$"""
            {:process 0, :type :invoke, :f :txn, :value [1 [[:w 5 1]]]}
            {:process 0, :type :ok, :f :txn, :value [1 [[:w 5 1]]]}
            {:process 0, :type :invoke, :f :txn, :value [2 {{second}}]}
            {:process 0, :type :ok, :f :txn, :value [2 {{second}}]}

            """).Verdict.Validity,
        Is.EqualTo(validity));

    [Test]
    public void An_empty_file_is_unknown() => Assert.That(Run("").Verdict.Summary, Is.EqualTo("no operation was invoked"));

    [Test]
    public void Without_required_evidence_an_untested_history_is_valid() => Assert.That(
        HistoryCheck.Run(Story.Of(Write), new HistoryCheckOptions { RequireEvidence = false }).Verdict.Validity,
        Is.EqualTo(Validity.Valid));

    [Test]
    public void A_streaming_check_of_an_empty_history_is_unknown() => Assert.That(
        new[] { StreamingCheckers.Register(Value.Absent), StreamingCheckers.Set(), StreamingCheckers.List() }
            .Select(one => one.Finish().Validity),
        Is.All.EqualTo(Validity.Unknown));

    private static HistoryCheckOptions OptionsFor(string model) =>
        new() { Model = model, Initial = model == "bank" ? Value.Of([Value.Of(5), Value.Of(0)]) : null };

    private static Verdict Judge(string model, string story) => HistoryCheck.Run(Story.Of(story), OptionsFor(model)).Verdict;

    private static HistoryCheckResult Run(string text, string? model = null)
    {
        using var bytes = new MemoryStream(Encoding.UTF8.GetBytes(text));
        return HistoryCheck.Run(bytes, new HistoryCheckOptions { Model = model });
    }
}
