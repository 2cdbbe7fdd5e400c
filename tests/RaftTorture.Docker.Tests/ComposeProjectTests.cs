using System.Collections.Immutable;
using RaftTorture.Docker.Compose;
using RaftTorture.Docker.Leftovers;
using RaftTorture.Running.Clusters;
using RaftTorture.Systems.Described;

namespace RaftTorture.Docker.Tests;

/// <summary>
/// What becomes of the output of <c>compose config</c>. The service <c>a</c> is in the form of Compose 1, <c>b</c> in the later one.
/// </summary>
public sealed class ComposeProjectTests
{
    private const string Config = """
        services:
          a:
            image: store
            container_name: store-a
            restart: always
            ports: ['127.0.0.1:8001:8000/tcp']
            volumes: ['/home/me/a:/data:rw', '/home/me/conf:/conf:ro']
          b:
            image: store
            deploy: {restart_policy: {condition: any}}
            networks: {default: null}
            ports: [{target: 8002, published: "8002"}]
            volumes: [{type: volume, source: b, target: /data}]
          proxy:
            image: proxy
            restart: always
            ports: ['80:80/tcp']
        volumes:
          b: {name: mine}
        """;

    private static readonly RunLabels Labels = RunLabels.OfOwn("run");

    [Test]
    public void Nodes_get_fixed_addresses_and_empty_disks_and_lose_their_restart_policies_and_ports()
    {
        var project = Load(Config);
        project.Isolate(Labels, () => "198.18.7.0/24");

        string[] addresses = [$"{project.MakeNode("a", "disk-a", null).Single()}", $"{project.MakeNode("b", "disk-b", null).Single()}"];

        var services = new ComposeModel($"{project}").Services;
        Assert.That(addresses, Is.EqualTo(new[] { "198.18.7.254", "198.18.7.253" }));
        Assert.That(services.Select(service => service.Fields.Text("restart")), Is.EqualTo(new[] { "no", "no", "always" }));
        Assert.That(services.SelectMany(service => service.Ports), Is.EqualTo(new[] { 80 }));
        Assert.That(services.SelectMany(service => service.Mounts).Select(mount => mount.Source),
            Is.EqualTo(new[] { "/home/me/conf", "disk-a", "disk-b" }));
        Assert.That($"{project}", Does.Not.Contain("restart_policy"));
    }

    [Test]
    public void Everything_has_the_labels_of_the_run_and_no_name_of_the_users_project()
    {
        var project = Load(Config);

        project.Isolate(Labels, () => "198.18.7.0/24");

        var root = new ComposeModel($"{project}").Root;
        var all = root.Entries("services").Concat(root.Entries("networks")).Concat(root.Entries("volumes"));
        Assert.That(all.Select(each => each.Fields.Ensure("labels").Text(RunLabels.RunLabel)), Is.EqualTo(Enumerable.Repeat("run", 5)));
        Assert.That($"{project}", Does.Not.Contain("container_name").And.Not.Contain("mine").And.Match(@"aliases:\s+- ""store-a"""));
    }

    [Test]
    public void A_node_keeps_its_own_address_and_has_one_in_each_network_between_the_nodes()
    {
        var project = Load("""
            services:
              a: {networks: {back: {ipv4_address: 198.19.0.254}, front: null}}
              b: {networks: {back: null, front: null}}
            networks:
              back: {ipam: {config: [{subnet: 198.19.0.0/16}]}}
            """);
        project.Isolate(Labels, () => "198.18.7.0/24");

        var addresses = project.MakeNode("a", null, null).Concat(project.MakeNode("b", null, null)).Select(address => $"{address}");

        Assert.That(addresses, Is.EqualTo(new[] { "198.19.0.254", "198.18.7.254", "198.19.0.253", "198.18.7.253" }));
    }

    [TestCase("services: {a: {}, c: {}}", "has no service 'b': there are a, c")]
    [TestCase("services: {a: {network_mode: host}, b: {}}", "a has network_mode: host")]
    [TestCase("services: {a: {deploy: {replicas: 3}}, b: {}}", "a has 3 replicas")]
    [TestCase("services: {a: {networks: {x: null}}, b: {}}", "no network in common")]
    [TestCase("{services: {a: {}, b: {}}, networks: {default: {external: true}}}", "is external")]
    [TestCase("{services: {a: {}, b: {}}, networks: {default: {driver: macvlan}}}", "is macvlan")]
    [TestCase("{services: {a: {}, b: {}}, networks: {default: {enable_ipv6: true}}}", "has IPv6")]
    [TestCase("services: {a: {volumes: ['/home/me/a:/data:rw']}, b: {}}", "write 'data: /data'")]
    [TestCase("{services: {a: {volumes: ['v:/data:rw']}, b: {}}, volumes: {v: {external: true}}}", "a may write to v")]
    public void A_project_that_cannot_be_tested_is_refused(string config, string message) =>
        Assert.That(() => Load(config, dataPath: null), Throws.TypeOf<ClusterException>().With.Message.Contains(message));

    [Test]
    public void A_new_target_file_has_the_services_of_the_same_image_with_their_ports_and_data()
    {
        var target = TargetYaml.Parse(ComposeTarget.Write(new ComposeModel(Config), "it's.yaml"), "/cluster/my-raft.yaml").Containers;

        Assert.That(target.Compose!.Files, Is.EqualTo(new[] { Path.GetFullPath("/cluster/it's.yaml") }));
        Assert.That(target.Compose.Nodes, Is.EqualTo(new[] { "a", "b" }));
        Assert.That(target.Compose.Ports.Values.Select(ports => ports[8000]), Is.EqualTo(new[] { 8000, 8002 }));
        Assert.That(target.DataPath, Is.EqualTo("/data"));
    }

    [TestCase("compose: {file: c.yaml, nodes: [a]}\ncommand: [x]", "command has no effect with 'compose'")]
    [TestCase("compose: {file: c.yaml, nodes: [a], ports: {b: {client: 1}}}", "b is not among the nodes")]
    [TestCase("compose: {file: c.yaml, nodes: [a], ports: {a: {admin: 1}}}", "a has no 'admin'")]
    [TestCase("command: [x]\nuser: me", "user is for the containers of an existing image")]
    [TestCase("image: x\ndata: relative", "data must be an absolute path")]
    [TestCase("image: x\ndata: /", "data must be an absolute path")]
    public void A_wrong_field_of_the_target_file_is_refused(string fields, string message) => Assert.That(
        () => TargetYaml.Parse($"{fields}\nports: {{client: 1}}\nclient: [x]", "t.yaml"),
        Throws.TypeOf<Scenarios.Plans.PlanException>().With.Message.Contains(message));

    private static ComposeProject Load(string config, string? dataPath = "/data") => new(
        new ComposeProgram(["unused"]),
        new ComposeModel(config),
        new ComposeCluster(["compose.yaml"], ["a", "b"], ImmutableSortedDictionary<string, ImmutableSortedDictionary<int, int>>.Empty),
        dataPath);
}
