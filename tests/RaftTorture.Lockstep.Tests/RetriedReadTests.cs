namespace RaftTorture.Lockstep.Tests;

/// <summary>The sizes are those of etcd 3.4: 80 bytes for a follower's ReadIndex request, and 109 for a health probe.</summary>
public sealed class RetriedReadTests
{
    private const int Own = 1, Other = 2;

    [TestCase(Own, 80, true)]
    [TestCase(Own, 140, true, Description = "with a keepalive")]
    [TestCase(Own, 60, false, Description = "only a keepalive")]
    [TestCase(Other, 81, true, Description = "a client that opens a connection for each request")]
    [TestCase(Other, 109, false, Description = "a health probe")]
    public void Only_a_message_like_the_request_counts_as_its_retry(int connection, int bytes, bool isRetry) =>
        Assert.That(ClientScenarios.MayRepeat(new Message(connection, bytes), request: (Own, 80)), Is.EqualTo(isRetry));

    private sealed class Message(int connection, int bytes) : Burst(connection, "n3", "n1")
    {
        public override int Bytes => bytes;
    }
}
