using System.Reflection;
using System.Runtime.Versioning;
using NUnit.Framework;
using RaftTorture.Checking;
using RaftTorture.Checking.Checkers;
using RaftTorture.Client;
using RaftTorture.Kv;
using RaftTorture.NUnit;
using Is = RaftTorture.NUnit.Is;

public class LibraryTests
{
    [Test]
    public void Each_package_has_an_assembly_for_the_framework_of_this_project() => Assert.That(
        new[] { typeof(HistoryCheck), typeof(Recording), typeof(KvClient), typeof(KvCommand) }.Select(FrameworkOf),
        Is.All.EqualTo(FrameworkOf(typeof(LibraryTests))));

    [Test]
    public async Task The_sample_of_the_checker_explains_a_violation()
    {
        File.WriteAllText("history.jsonl", """
            {"process":1,"type":"invoke","f":"write","key":"k","value":7}
            {"process":1,"type":"ok","f":"write","key":"k","value":7}
            {"process":2,"type":"invoke","f":"read","key":"k","value":null}
            {"process":2,"type":"ok","f":"read","key":"k","value":8}

            """);
        var (console, output) = (Console.Out, new StringWriter());
        Console.SetOut(output);
        await CheckingSample1.RunAsync();
        Console.SetOut(console);

        Assert.That(
            $"{output}".Trim(), Is.EqualTo("cas-register, 2 operations. Invalid: key k: process 2 read 8, but nobody ever wrote that"));
    }

    [Test]
    public void Lost_elements_are_listed_in_the_order_of_the_history()
    {
        var history = History.Record();
        foreach (var element in new[] { 3, 1, 2 })
            history.Begin("enqueue", null, element).Ok();
        history.Begin("drain").Ok(new[] { 1 });

        var verdict = HistoryCheck.Run(history.Events, new HistoryCheckOptions { Model = "total-queue" }).Verdict;

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Invalid));
        Assert.That(verdict.Summary, Does.Match(@"lost 2\D+3\D+2"));
    }

    [Test]
    public void A_report_of_etcd_is_read()
    {
        using var report = new MemoryStream("""
            {"ClientId":1,"Input":{"Type":"range","Range":{"Start":"a","End":"z"}},"Call":1,
             "Output":{"Range":{"Count":0},"Revision":1},"Return":2}
            """u8.ToArray());

        Assert.That(HistoryCheck.Run(report, new HistoryCheckOptions()).Model, Is.EqualTo("etcd"));
    }

    [TestCase("""{"value":"7","status":"ok"}""", true)]
    [TestCase("""{"status":"ok"}""", false)]
    public async Task The_client_accepts_only_a_complete_reply(string reply, bool isDone)
    {
        using var deadline = new CancellationTokenSource();
        using var http = new HttpClient(new OneReply(reply, deadline));
        var client = new KvClient(http, new Dictionary<string, Uri> { ["n1"] = new("http://n1.invalid") }, home: "n1", seed: 1);

        var outcome = await client.ExecuteAsync(new KvCommand.Get("k"), deadline.Token);

        Assert.That(outcome is KvOutcome.Done, Is.EqualTo(isDone), $"{outcome}");
    }

    private static string FrameworkOf(Type type) => type.Assembly.GetCustomAttribute<TargetFrameworkAttribute>()!.FrameworkName;

    /// <summary>Answers without a network, and ends the command if the client asks again.</summary>
    private sealed class OneReply(string body, CancellationTokenSource deadline) : HttpMessageHandler
    {
        private int _requests;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (++_requests > 1)
                deadline.Cancel();
            return Task.FromResult(new HttpResponseMessage { Content = new StringContent(body) });
        }
    }
}
