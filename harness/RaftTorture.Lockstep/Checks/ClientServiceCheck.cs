using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>Finds a node that no longer serves or redirects its clients, although the cluster has a working leader.</summary>
/// <remarks>
/// A node can replicate entries and still hang every request, for example as a candidate that never learns who won. The next term would
/// cure it. Systems differ in what a follower does with a request, so each node must only respond as well as before any fault.
/// </remarks>
internal static class ClientServiceCheck
{
    public static readonly CheckDefinition Definition = new(
        "stuck-clients", "whether each node serves or redirects its clients", stallTitle: "Node stops serving its clients");

    /// <summary>Nobody writes this key, so a follower that reads from its own state cannot be stale.</summary>
    public const string UnwrittenKey = "unwritten";

    /// <summary>Measures how the nodes of a healthy cluster respond. Of the followers, the one that responds worst counts.</summary>
    public static ClientResponses Measure(Conductor c)
    {
        var leader = ClusterActions.LeaderAmong(c.All) ?? c.Stabilize();
        var (writes, reads) = (Send(c.Others(leader), isWrite: true), Send(c.All, isWrite: false));
        return !leader.Leads ? new() : new(
            FollowerWrite: writes.Min(write => Rate(write, leader)),
            FollowerRead: reads.Where(read => read.Node != leader.Name).Min(read => Rate(read, leader)),
            LeaderRead: Rate(reads.Single(read => read.Node == leader.Name), leader));

        Request[] Send(Member[] nodes, bool isWrite) =>
            Ask(c, nodes, isWrite, () => c.Elapse(c.All, (double)c.Profile.TickNs / c.Profile.ElectionNs));
    }

    /// <exception cref="FindingException">A node responds worse than it did without faults, until the liveness limit.</exception>
    public static void Require(Conductor c)
    {
        Require(c, isWrite: true);
        Require(c, isWrite: false);
        if (!Waivers.FollowersNeverRespond.AppliesTo(c))
            c.Checks.Complete(Definition);
    }

    private static void Require(Conductor c, bool isWrite)
    {
        var deadline = new Deadline(c) { Symptom = Definition.Symptoms.Single() };
        var failure = "a node did not respond to its clients";
        for (var nodes = c.Others(); FindTested(nodes) is [_, ..] tested;)
        {
            c.Awaited = $"{Member.Names(tested)} to serve or redirect a client";
            var requests = Ask(c, tested, isWrite, Tick);
            var leader = FindLeader();
            var failed = Array.FindAll(requests, request => Rate(request, leader) < Expected(c.Named(request.Node), leader));
            nodes = Array.ConvertAll(failed, request => c.Named(request.Node));
            if (failed is not [var first, ..])
                break;
            failure = $"{leader} leads{c.ForTerm(leader)}, but {first.Node} neither served nor redirected a {first.Operation.F}"
                + $"{Clients.ErrorOf(first)}";

            // A leader without a no-op entry cannot confirm a read until a client's write commits in its term (thesis, section 6.4).
            if (!isWrite)
                c.WriteUntilOk(leader, c.Others(leader), elections: 1);
            for (var tick = 0; tick < c.Profile.Ticks(1); tick++)
                Tick();
        }

        deadline.End();

        void Tick() => deadline.Tick(c.All, () => failure);

        Member FindLeader() => ClusterActions.LeaderAmong(c.All) ?? c.Stabilize();

        Member[] FindTested(Member[] nodes) =>
            Array.FindAll(nodes, node => node.Membership == Membership.Voter && Expected(node, FindLeader()) > ClientResponse.None);

        // Other checks require the leader's writes. A node that never leads may be a witness, which has no clients.
        ClientResponse Expected(Member node, Member leader) => c.Profile.NonLeaders.Contains(node.Name) ? ClientResponse.None
            : node == leader ? (isWrite ? ClientResponse.None : c.Profile.Responses.LeaderRead)
            : isWrite ? c.Profile.Responses.FollowerWrite
            : c.Profile.Responses.FollowerRead;
    }

    /// <summary>Sends one request to each node, and gives up on those that are still open after the longest election timeout.</summary>
    private static Request[] Ask(Conductor c, Member[] nodes, bool isWrite, Action tick)
    {
        var requests = Array.ConvertAll(
            nodes, node => isWrite ? c.Clients.Write(node, Clients.UnreadKey) : c.Clients.Read(node, UnwrittenKey));
        for (var ticks = 0; ticks < c.Profile.Ticks(LongestTimeout) && !AreAnswered(); ticks++)
        {
            c.Deliver(c.All);
            if (!AreAnswered())
                tick();
        }

        var unanswered = Array.FindAll(requests, request => request.IsOpen);
        c.Clients.Abandon(unanswered);
        return Array.ConvertAll(requests, request => unanswered.Contains(request) ? new Request(request.Node, request.Operation) : request);

        bool AreAnswered() => !requests.Any(request => request.IsOpen);
    }

    private static ClientResponse Rate(Request request, Member leader) => request.Completion switch
    {
        null => ClientResponse.None,
        Completion.Ok => ClientResponse.ServedOrRedirected,
        Completion.Fail { RedirectedTo: var named } when named == leader.Name => ClientResponse.ServedOrRedirected,
        _ => ClientResponse.Error,
    };
}

/// <summary>How the nodes of a healthy cluster respond to clients.</summary>
internal sealed record ClientResponses(
    ClientResponse FollowerWrite = default, ClientResponse FollowerRead = default, ClientResponse LeaderRead = default);

/// <summary>The responses to a request, from the worst to the best.</summary>
internal enum ClientResponse
{
    None,
    Error,

    /// <summary>A redirect counts only if it names the leader.</summary>
    ServedOrRedirected,
}
