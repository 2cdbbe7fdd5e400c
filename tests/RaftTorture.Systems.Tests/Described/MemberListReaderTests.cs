using System.Net;
using RaftTorture.Systems.Described;

namespace RaftTorture.Systems.Tests.Described;

public sealed class MemberListReaderTests
{
    private static readonly NodeEndpoint[] All =
        [.. Enumerable.Range(1, 3).Select(number => new NodeEndpoint($"n{number}", IPAddress.Parse($"10.0.0.{number}"), "/data"))];

    private MemberListReader _reader = null!;

    [SetUp]
    public void Create() => _reader = new();

    [TestCase("""["n1", "10.0.0.2:80", "http://n3:80"]""")]
    [TestCase("n1, n2,n3")]
    [TestCase("[n1 n2 n3]")]
    [TestCase("[1, 2, 3]")]
    [TestCase("[0, 1, 2]")]
    [TestCase("""[{"id": "n1", "match": 2}, {"id": "3", "urls": ["http://10.0.0.2"]}, {"id": "n3", "address": "10.0.0.3:80"}]""")]
    [TestCase("""[{"id": 0, "match": 7}, {"id": 1, "match": 7}, {"id": 2, "state": "online"}]""")]
    [TestCase("""{"1": "10.0.0.1:80", "2": "10.0.0.2:80", "17": "10.0.0.3:80"}""")]
    [TestCase("""{"n1": {"match": 2}, "n2": {"match": 3}, "n3": {}}""")]
    [TestCase("[1, 202, 103]")]
    public void Members_are_read_as_systems_write_them(string voters) => Assert.That(OfLeader(voters), Is.EqualTo("n1 n2 n3;"));

    [TestCase("""[{"id": "n1"}, {"id": "n2", "isLearner": false}, {"id": "n3", "isLearner": true}]""")]
    [TestCase("""{"n1": {"suffrage": "Voter"}, "n2": {"voting": true}, "n3": {"suffrage": "Nonvoter"}}""")]
    [TestCase("[{Suffrage:Voter ID:a Address:10.0.0.1:82} {Suffrage:Voter ID:b Address:10.0.0.2:82} "
        + "{Suffrage:Nonvoter ID:c Address:10.0.0.3:82}]")]
    public void Learners_are_recognised_by_their_flags_in_a_single_member_list(string members) =>
        Assert.That(OfLeader(members), Is.EqualTo("n1 n2;n3"));

    [TestCase(null, null)]
    [TestCase("[]", """["n3"]""")]
    [TestCase("""["n1", "n2", "8e9e05c5"]""", null)]
    [TestCase("""["n1", "n2"]""", """["8e9e05c5"]""")]
    [TestCase("""["n1", "10.0.0.2:81", "10.0.0.2:82"]""", null)]
    [TestCase("""["n1", {"id": "n2", "leader": "n1"}]""", null)]
    [TestCase("[0, 1, 3]", null)]
    [TestCase("[1, 2]", null)]
    public void An_empty_or_ambiguous_list_gives_no_members(string? voters, string? learners) =>
        Assert.That(OfLeader(voters, learners), Is.Null);

    [TestCase("[0, 1, 2]", "n2 n3;")]
    [TestCase("[1, 2, 3]", "n1 n2;")]
    public void An_ambiguous_numeric_list_keeps_the_numbering_of_the_complete_list(string complete, string members)
    {
        OfLeader(complete);

        Assert.That(OfLeader("[1, 2]"), Is.EqualTo(members));
    }

    [TestCase("n2,n3", null, "n1 n2 n3;")]
    [TestCase("n2", "n3", "n1 n2;n3")]
    [TestCase("n2", null, "n1 n2;")]
    public void A_node_that_lists_only_its_peers_gets_the_role_that_the_leader_reports(string voters, string? learners, string members)
    {
        Assert.That(OfFollower("n3", "n1,n2"), Is.Null, "no leader has answered yet");

        Assert.That(OfLeader(voters, learners), Is.EqualTo(members));
        Assert.That(OfFollower("n3", "n1,n2"), Is.EqualTo(members));
    }

    [Test]
    public void A_node_that_stops_listing_itself_has_been_removed()
    {
        OfLeader("n1,n2,n3");
        OfFollower("n2", "n1,n2,n3");

        Assert.That((OfFollower("n3", "n1,n2"), OfLeader("n2,n3")), Is.EqualTo(("n1 n2;", "n2 n3;")));
    }

    [Test]
    public void The_member_list_of_a_deposed_leader_is_ignored()
    {
        OfLeader("n2,n3");
        _reader.Read("n2", isLeader: true, term: 1, "n1", null, All);

        Assert.That(OfFollower("n3", "n1,n2"), Is.EqualTo("n1 n2 n3;"));
    }

    private string? OfLeader(string? voters, string? learners = null) => Format(_reader.Read("n1", true, 2, voters, learners, All));

    private string? OfFollower(string node, string voters) => Format(_reader.Read(node, false, 2, voters, null, All));

    private static string? Format(ReportedMembers? members) =>
        members is null ? null : $"{string.Join(' ', members.Voters.Order())};{string.Join(' ', members.Learners.Order())}";
}
