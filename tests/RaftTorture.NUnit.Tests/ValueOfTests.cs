namespace RaftTorture.NUnit.Tests;

/// <summary>Objects are compared by their content, or refused.</summary>
public sealed class ValueOfTests
{
    private static readonly Dictionary<string, Func<int, object>> Objects = new()
    {
        ["class"] = n => new Account { Balance = n },
        ["derived class"] = n => new Savings { Balance = n },
        ["record with an array"] = n => new Batch([0, n]),
        ["anonymous"] = n => new { Inner = new Account { Balance = n } },
        ["tuple"] = n => ("a", new Account { Balance = n }),
        ["dictionary"] = n => new Dictionary<string, Account> { ["a"] = new() { Balance = n } },
        ["iterator"] = n => Twice(n),
        ["memory"] = n => new ReadOnlyMemory<byte>([(byte)n]),
        ["time"] = n => DateTime.UnixEpoch.AddTicks(n),
        ["time with offset"] = n => DateTimeOffset.UnixEpoch.AddTicks(n),
        ["quotes"] = n => n == 1 ? new { A = "x\", B = \"", B = "" } : new { A = "x", B = "\", B = \"" },
    };

    [TestCaseSource(nameof(Kinds))]
    public void Objects_are_the_same_value_only_if_their_content_is(string kind)
    {
        var value = ValueOf.Any(Objects[kind](1));

        Assert.That(value, Is.EqualTo(ValueOf.Any(Objects[kind](1))));
        Assert.That(value, Is.Not.EqualTo(ValueOf.Any(Objects[kind](2))));
    }

    [Test]
    public void The_order_of_a_set_and_the_scale_of_a_decimal_do_not_matter()
    {
        Assert.That(ValueOf.Any(new HashSet<int> { 1, 2 }), Is.EqualTo(ValueOf.Any(new HashSet<int> { 2, 1 })));
        Assert.That(ValueOf.Any(1.0m), Is.EqualTo(ValueOf.Any(1.00m)));
    }

    [Test]
    public void A_read_of_an_object_that_nobody_wrote_is_not_linearizable()
    {
        var (history, account) = (new Recording(), new Account { Balance = 1 });
        history.Write("k", account, () => { });
        history.Read("k", () => new Account { Balance = 1 });
        Assert.That(history, Is.Linearizable("register"));

        account.Balance = 999;
        history.Read("k", () => account);

        Assert.That(history, Is.Not.Linearizable("register"));
    }

    [Test]
    public void An_object_that_cannot_be_compared_by_its_fields_is_refused()
    {
        var cycle = new List<object>();
        cycle.Add(cycle);

        foreach (var content in new[] { new object(), cycle, new Name("a"), new Order(), new { Source = Stream.Null }, () => 1 })
            Assert.That(() => ValueOf.Any(content), Throws.ArgumentException, content.GetType().Name);
    }

    private static IEnumerable<string> Kinds => Objects.Keys;

    private static IEnumerable<int> Twice(int n)
    {
        yield return n;
        yield return n;
    }

    private class Account
    {
        public int Balance { get; set; }
    }

    private sealed class Savings : Account;

    private sealed class Order : List<int>
    {
        public int Customer { get; set; }
    }

    private sealed record Batch(int[] Items);

    private sealed record Name(string Text)
    {
        public bool Equals(Name? other) => Text.Equals(other?.Text, StringComparison.OrdinalIgnoreCase);

        public override int GetHashCode() => Text.Length;
    }
}
