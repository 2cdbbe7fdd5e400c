using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Masking;

namespace RaftTorture.Scenarios.Tests.Masking;

/// <summary>In each example, § stands for a secret.</summary>
public class SecretsTests
{
    private static readonly string[] Values = ["hunter2", "swordfish", "Xy7-q_9+Zk/w=="];

    [TestCase("panic: cannot open postgres://admin:§@db/x password=§")]
    [TestCase("redis://:§@10.0.0.1:6379, nats://a:§@n1,nats://b:§@n2")]
    [TestCase("cannot open root:§@tcp(db:3306)/x or app:§@db.local or app:§@/x")]
    [TestCase("GH_PAT=§ RAFT_KEY=§ PGPASSWORD=§ DB_PASSWORD_PROD=§ MYSQL_PWD=§ term=7")]
    [TestCase("args: --requirepass § -encrypt=§ --key § -token § --id 1")]
    [TestCase("argv=['serve', '--password', '§', '--id', '1']")]
    [TestCase(">>> 'masterauth §'")]
    [TestCase("""{"msg":"login","password":"§ and more","apiKey": "§","term":7}""")]
    [TestCase("""{"config":"{\"secret_id\":\"§\",\"term\":7}","url":"/x?token=§"}""")]
    [TestCase("Config { password: Some(\"§\"), token: \"§\", term: 7 }")]
    [TestCase("{Token:§ Term:7} map[Authorization:[Bearer §]]")]
    [TestCase("GET /kv?key=§&term=7&access_token=§ failed")]
    [TestCase("Server=db;Password=§;Database=x")]
    [TestCase("Root Token: §")]
    [TestCase("Unseal Key 1: §")]
    [TestCase("auth_token = § or secret => §, then <password>§</password>")]
    [TestCase("Authorization: Basic § was refused; X-Vault-Token: §")]
    [TestCase("Cookie: §")]
    [TestCase("\e[3mtoken\e[0m\e[2m=\e[0m§ \e[3mterm\e[0m=7")]
    public void Only_the_value_is_omitted_from_a_line(string line)
    {
        foreach (var shown in Values.Select(value => new Secrets().OmitFrom(line.Replace("§", value))))
        {
            Assert.That(shown, Is.EqualTo(line.Replace("§ and more", "§").Replace("§", Credentials.Omitted)));
            Assert.That(new Secrets().OmitFrom(shown), Is.EqualTo(shown));
        }
    }

    [TestCase("uses § now", "ghp_16C7e42F292c6912E7710c838347Ae178B4a")]
    [TestCase("uses § now", "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.c2ln")]
    [TestCase("nats://§@n1", "hunter2")]
    [TestCase("mongodb://u:§@db/x", "p@ss:w/rd")]
    [TestCase("password=§ term=7", "p&s,s;1")]
    [TestCase("password=§", "1234")]
    [TestCase("Cookie: §", "a=b; session=c")]
    public void A_value_of_an_unusual_form_is_omitted_whole(string line, string value) =>
        Assert.That(new Secrets().OmitFrom(line.Replace("§", value)), Is.EqualTo(line.Replace("§", Credentials.Omitted)));

    [Test]
    public void A_line_of_JSON_stays_JSON() =>
        Assert.That(new Secrets().OmitFrom("""{"password":123456,"a":1}"""), Is.EqualTo("""{"password":"(omitted)","a":1}"""));

    [TestCase("could not pass entry 7 to n3: disk is full")]
    [TestCase("authority mismatch: term 7 is older than term 9")]
    [TestCase("authority: n1 author=bob authenticated=yes bypass=cache compaction pass=3 passed: all")]
    [TestCase("cannot renew token: connection refused; fencing token=403; the token expired")]
    [TestCase("auth: deleted role admin; authentication failed: nobody; token.store: rebuilt")]
    [TestCase("put key=amber-otter-17 start_key=a path=/x/y session=12 patch=seven")]
    [TestCase("token_ttl=768h password_file=/run/pw auth_mode=simple --tls-key-file /a.pem --no-auth now")]
    [TestCase("auth.go:1234 auth::check token.rs:12:5 InvalidTokenException: stale auth-server:8080")]
    [TestCase("""{"auth":{"enabled":false},"token":null,"key":"x","password":""}""")]
    [TestCase("[main:QuorumPeer@1234] peer:Node@1a2b3c4d 127.0.0.1:6379@16379 raft://n1@10.0.0.1 etcd:v3@sha256:ab")]
    [TestCase("http://10.0.0.1:2380/raft?from=a@b the bearer of bad news, signature mismatch")]
    [TestCase("core.raft: failed to rotate TLS key: error=\"failed to write keyring: node is not the leader\"")]
    [TestCase("--password must be set; Encrypt: Gossip: false")]
    public void An_ordinary_line_stays_whole(string line) => Assert.That(new Secrets().OmitFrom(line), Is.EqualTo(line));

    [Test]
    public void A_line_of_a_megabyte_is_searched_to_its_end([Values("a", "token=", "a:", "://", "a:b@", "key ", "\\", "eyJa-")] string part)
    {
        var line = $"{string.Concat(Enumerable.Repeat(part, 1_000_000 / part.Length))} x@y password=hunter2";

        Assert.That(new Secrets().OmitFrom(line), Does.EndWith(" password=(omitted)"));
    }

    [TestCase("redis-server --requirepass § --masterauth § --port 6379")]
    [TestCase("consul agent -encrypt=§ -encrypt § -server -node=n1")]
    [TestCase("serve --dsn root:§@tcp(db:3306)/x --store=postgres://u:§@db/x")]
    [TestCase("GH_PAT=§ ANYTHING=§ lower.case=§ serve n1=10.0.0.1")]
    [TestCase("env ANYTHING=§ serve -e OTHER=§ -Djavax.net.ssl.keyStorePassword=§")]
    [TestCase("redis-cli -a § -p 6379 AUTH §")]
    [TestCase("etcdctl --user root:§ --user=root:§ -u 1000:1000 --set admin.password=§")]
    [TestCase("sh -c X=§·exec·serve·--secret·§·-a·§·requirepass·§·--id·1")]
    [TestCase("curl -H Authorization:·Bearer·§ -H X-Api-Key:·§")]
    public void A_command_is_shown_without_its_secrets(string command)
    {
        foreach (var value in Values)
            Assert.That(new Secrets().Show(Words(command, value)), Is.EqualTo(Words(command)));
    }

    [TestCase("serve --gossip pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=", "serve --gossip (omitted)")]
    [TestCase("mysql -pHunter2 -peers n2", "mysql -p(omitted) -peers n2")]
    public void A_secret_in_a_command_is_also_recognised_by_its_form(string command, string shown) =>
        Assert.That(new Secrets().Show(Words(command)), Is.EqualTo(Words(shown)));

    [TestCase("etcd --initial-cluster n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380 --initial-cluster-state new --max-keys 100000")]
    [TestCase("nats-server -a 10.0.0.1 -p 4222 --auth=false --tls-key-file /a/key.pem --session-timeout 5000ms -data /tmp/a1b2c3d4e5f6g7")]
    [TestCase("serve --peers 1@10.0.0.1:7000,2@10.0.0.2:7000 --peer n2:7000@10.0.0.2 --no-auth start -Xmx512m")]
    public void An_ordinary_command_stays_whole(string command) =>
        Assert.That(new Secrets().Show(Words(command)), Is.EqualTo(Words(command)));

    [Test]
    public void A_secret_of_a_command_is_omitted_wherever_the_node_prints_it()
    {
        var secrets = new Secrets();

        secrets.Learn(Words("GH_PAT=hunter2 NAME=node-one serve --requirepass a&b-c-d --password postgres --auth 10.0.0.1"));

        Assert.That(
            secrets.OmitFrom("node-one of postgres at 10.0.0.1 tries hunter2, a&b-c-d and a%26b-c-d"),
            Is.EqualTo("node-one of postgres at 10.0.0.1 tries (omitted), (omitted) and (omitted)"));
    }

    [TestCase("raft.toml", "id = 7\npassword = \"§\"", "hunter2")]
    [TestCase("raft.yaml", "tls:\n  raft_key: §\n", "hunter2")]
    [TestCase("raft.json", """{"store":"postgres://u:§@db/x"}""", "hunter2")]
    [TestCase("redis.conf", "port 6379\nrequirepass §", "correcthorse")]
    [TestCase("raft.conf", "join §;", "madeup7Qx9Lm2")]
    [TestCase("token", "§\n", "hunter2")]
    [TestCase("a.pem", "-----BEGIN PRIVATE KEY-----\n§\n-----END PRIVATE KEY-----", "MC4CAQAwBQYDK2VwBCIEIJ7x9+Lm2Zk4Qa8")]
    public void A_secret_of_a_file_is_omitted_wherever_the_node_prints_it(string name, string text, string value)
    {
        var secrets = new Secrets();

        secrets.LearnFile(name, text.Replace("§", value));

        Assert.That(secrets.OmitLearned($"unlocking with {value}"), Is.EqualTo("unlocking with (omitted)"));
    }

    [Test]
    public void The_ordinary_settings_and_the_comments_of_a_file_stay_in_the_logs()
    {
        const string line = "node-one identifies 8e9e05c52164694d in /var/lib/a1b2c3d4e5f6g7";
        var secrets = new Secrets();

        secrets.LearnFile("a.yaml", "# The token identifies us.\nname: node-one\nid: 8e9e05c52164694d\ndata: /var/lib/a1b2c3d4e5f6g7");

        Assert.That(secrets.OmitFrom(line), Is.EqualTo(line));
    }

    [TestCase("panic: cannot open postgres://admin:§@db/x password=§", null)]
    [TestCase("panic: token=§", "main.open")]
    [TestCase("panic: password=§ was refused by all of the many servers that the configuration of this node lists as its own", "open")]
    [TestCase("panic: all of the many servers that the configuration of this node lists as its own refused the password=§", null)]
    public void An_id_has_no_secret(string line, string? place)
    {
        foreach (var value in (string[])[.. Values, "correct-horse-battery"])
        {
            var crash = Crash(new Secrets().OmitFrom(line.Replace("§", value)), place);

            Assert.That(LoggedError.IdOf(crash), Is.EqualTo(LoggedError.IdOf(Crash(line.Replace("§", ""), place))));
        }
    }

    private static NodeFailure Crash(string line, string? place) =>
        new("n1", 0) { ExitCode = 2, Error = line, Place = place, Log = [line] };

    private static string[] Words(string command, string value = Credentials.Omitted) =>
        [.. command.Replace("§", value).Split(' ').Select(word => word.Replace('·', ' '))];
}
