using System.Text.Json;
using RaftTorture.Linux.Agent;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests;

/// <summary>Checks that every kernel request and its reply can be sent to an agent on another machine.</summary>
public sealed class RequestKindTests
{
    private static IEnumerable<TestCaseData> Kinds => RequestKinds.All.Values.OrderBy(kind => kind.Name, StringComparer.Ordinal)
        .Select(kind => new TestCaseData(kind, ReplyOf(kind)).SetArgDisplayNames(kind.Name));

    [TestCaseSource(nameof(Kinds))]
    public void Every_request_and_its_reply_survive_serialization(Type request, Type reply)
    {
        var sent = Sample.Of(request);
        var ask = Travel(new ToAgent.Ask(1, request.Name, JsonSerializer.SerializeToElement(sent, request, AgentJson.Options)));
        AssertSame(RequestKinds.Read(ask), sent);

        var answer = Sample.Of(reply);
        var arrived = JsonSerializer.SerializeToElement(answer, AgentJson.Options).Deserialize(reply, AgentJson.Options);
        AssertSame(arrived, answer);
    }

    [Test]
    public void The_error_for_an_unknown_request_names_it()
    {
        var ask = new ToAgent.Ask(1, "BendSpoon", JsonSerializer.SerializeToElement(new object()));
        Assert.That(() => RequestKinds.Read(ask), Throws.TypeOf<KernelException>().With.Message.Contains("BendSpoon"));
    }

    /// <summary>
    /// Compares by members if <c>Equals</c> fails, because immutable arrays compare by reference. A record without members can only be
    /// compared by <c>Equals</c>.
    /// </summary>
    private static void AssertSame(object? arrived, object sent)
    {
        if (!sent.Equals(arrived))
            Assert.That(arrived, Is.EqualTo(sent).UsingPropertiesComparer());
    }

    private static Type ReplyOf(Type request) => request.IsGenericType ? request.GetGenericArguments()[0] : ReplyOf(request.BaseType!);

    private static ToAgent.Ask Travel(ToAgent.Ask ask) =>
        (ToAgent.Ask)JsonSerializer.Deserialize<ToAgent>(JsonSerializer.Serialize<ToAgent>(ask, AgentJson.Options), AgentJson.Options)!;
}
