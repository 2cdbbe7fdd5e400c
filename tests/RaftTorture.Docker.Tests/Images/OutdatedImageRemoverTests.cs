using System.Net;
using RaftTorture.Docker.Images;
using RaftTorture.WorldKit;

namespace RaftTorture.Docker.Tests.Images;

public sealed class OutdatedImageRemoverTests
{
    private const string Empty = "[]";

    [Test]
    public async Task The_newest_image_of_each_kind_is_kept_and_the_others_are_removed_and_reported() => Assert.That(
        await EndAsync(Empty, Image("node", "old", 1), Image("node", "older", 0), Image("node", "new", 2), Image("tools", "only", 0)),
        Is.EqualTo(("removed 2 outdated images: 2 rafttorture/node", "rafttorture/node:old rafttorture/node:older")));

    [Test]
    public async Task An_image_is_removed_before_its_base() => Assert.That(
        (await EndAsync(Empty, Image("tools", "a", 1), Image("helper", "a", 2), Image("tools", "b", 3), Image("helper", "b", 4))).Removed,
        Is.EqualTo("rafttorture/helper:a rafttorture/tools:a"));

    [Test]
    public async Task An_image_that_a_container_uses_is_kept() => Assert.That(
        await EndAsync("""[{"Id":"c","ImageID":"sha-node-old"}]""", Image("node", "old", 1), Image("node", "new", 2)),
        Is.EqualTo(("no image was outdated", "")));

    [Test]
    public async Task No_image_is_removed_while_a_run_has_containers() => Assert.That(
        await EndAsync("""[{"Id":"c","Labels":{"rafttorture.run":"r"}}]""", Image("node", "old", 1), Image("node", "new", 2)),
        Is.EqualTo(("images were left alone: there are containers of a run that may need them", "")));

    [Test]
    public async Task An_image_that_a_user_built_on_one_of_ours_is_kept_although_it_has_our_label() => Assert.That(
        await EndAsync(
            Empty, Image("dotnet", BaseImage.Tag, 3), Image("dotnet", "x", 1, "people/store:1"),
            Image("dotnet", "y", 0, "rafttorture/node:latest")),
        Is.EqualTo(("no image was outdated", "")));

    [Test]
    public async Task An_image_that_the_engine_refuses_to_remove_is_not_reported_as_removed()
    {
        var (said, _) = await EndAsync(Empty, HttpStatusCode.Conflict, Image("node", "old", 1), Image("node", "new", 2));
        Assert.That(said, Is.EqualTo("no image was outdated"));
    }

    private static Task<(string Said, string Removed)> EndAsync(string containers, params string[] images) => EndAsync(containers, HttpStatusCode.OK, images);

    private static async Task<(string Said, string Removed)> EndAsync(string containers, HttpStatusCode removal, params string[] images)
    {
        const string removing = "DELETE /v1.41/images/";
        var (fake, engine) = await FakeEngine.ConnectAsync(line =>
            line.StartsWith(removing, StringComparison.Ordinal) ? FakeEngine.Json(removal == HttpStatusCode.OK ? "[]" : """{"message":"said"}""", removal)
            : FakeEngine.Json(line.Contains("/images/json", StringComparison.Ordinal) ? $"[{string.Join(',', images)}]" : containers));
        await using var _ = fake;
        using var __ = engine;
        var said = await new OutdatedImageRemover(engine).EndAsync(CancellationToken.None);
        return (said, string.Join(' ', fake.Requests.Where(each => each.Line.StartsWith(removing, StringComparison.Ordinal)).Select(each => each.Line[removing.Length..])));
    }

    private static string Image(string kind, string tag, int created, string? name = null) =>
        $$"""{"Id":"sha-{{kind}}-{{tag}}","Created":{{created}},"Labels":{"rafttorture.image":"{{kind}}"},"RepoTags":["{{name ?? $"rafttorture/{kind}:{tag}"}}"]}""";
}
