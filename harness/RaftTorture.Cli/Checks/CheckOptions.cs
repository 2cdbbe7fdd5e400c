using RaftTorture.Checking;
using RaftTorture.Checking.Formats;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Models;
using RaftTorture.Checking.Transactions;
using RaftTorture.Running.TestData;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Cli.Checks;

/// <summary>The options of <c>check</c> for all files. A null means that an index or the default decides.</summary>
/// <param name="Model">One of the names in <see cref="ModelCatalog"/>.</param>
/// <param name="Workload">A workload, whose checker is used instead of a model.</param>
/// <param name="Initial">The initial value of each object.</param>
/// <param name="DeadlineSeconds">The time limit for one file.</param>
/// <param name="MemoryBytes">The memory limit for one search.</param>
public sealed record CheckOptions(
    string? Model, string? Workload, Value? Initial, NullRead? NullRead, CasFail? CasFail, double? DeadlineSeconds, long? MemoryBytes)
{
    /// <summary>What is promised for transactions; null for strict serializability.</summary>
    public ConsistencyLevel? Consistency { get; init; }

    /// <summary>Whether a bank may have negative balances.</summary>
    public bool AllowsOverdrafts { get; init; }

    /// <summary>The total of a bank.</summary>
    public long? TotalAmount { get; init; }

    /// <summary>The share of operations that must have succeeded.</summary>
    public double? MinOkPercent { get; init; }

    /// <summary>
    /// The model to use. As in Jepsen, <c>bank</c> without initial balances checks only the total, and may allow overdrafts.
    /// </summary>
    public string? ChosenModel => Model switch
    {
        "bank" or "bank-total" when AllowsOverdrafts => "bank-overdraft",
        "bank" when Initial is null => "bank-total",
        _ => Model,
    };

    public const double UsualDeadlineSeconds = 60;
    public const long UsualMemoryBytes = 2L << 30;

    public double DeadlineSecondsOrUsual => DeadlineSeconds ?? UsualDeadlineSeconds;

    public long MemoryBytesOrUsual => MemoryBytes ?? UsualMemoryBytes;

    /// <summary>The options for a file that an index describes. The command line has precedence over the index.</summary>
    public CheckOptions With(Expectation? index) => index is null ? this : this with
    {
        Model = Model ?? (Workload is null ? index.Model : null),
        Initial = Initial ?? index.Initial,
        NullRead = NullRead ?? index.NullRead,
        CasFail = CasFail ?? index.CasFail,
    };

    public HistoryMeaning Meaning => new(NullRead ?? HistoryMeaning.Default.NullRead, CasFail ?? HistoryMeaning.Default.CasFail);

    /// <summary>Rejects flags that are wrong for any file.</summary>
    /// <exception cref="PlanException">Which flag is wrong, and what it should be.</exception>
    public CheckOptions Validate()
    {
        if (Model is not null && Workload is not null)
            throw new PlanException("--model and --workload exclude each other: give one");
        if (DeadlineSeconds is <= 0 or > 1e6 or double.NaN)
            throw new PlanException("--deadline must be more than 0 and at most 1000000 seconds");
        if (MemoryBytes <= 0)
            throw new PlanException("--memory must be more than 0 bytes");

        if (MinOkPercent is not (null or (>= 0 and <= 100)))
            throw new PlanException("--min-ok must be from 0 to 100 percent");
        if ((AllowsOverdrafts || TotalAmount is not null) && Model?.StartsWith("bank", StringComparison.Ordinal) != true)
            throw new PlanException("--allow-negative-balances and --total-amount need --model bank");
        if (TotalAmount is not null && Initial is not null)
            throw new PlanException("--total-amount and --initial exclude each other: give one");

        // Without --initial an index may still give the value that the model needs.
        if (ForModel() is { Model: not null, Initial: not null })
            Check(new HistoryFile(HistoryFormat.Empty, IsPacked: false, [], IsTruncated: false), CheckLimits.None, requireEvidence: false);
        return this;
    }

    /// <summary>Runs <see cref="HistoryCheck"/> with these flags, and names the responsible flag in its errors.</summary>
    /// <exception cref="PlanException">A flag is missing or does not fit the model.</exception>
    public HistoryCheckResult Check(HistoryFile file, CheckLimits limits, bool requireEvidence)
    {
        var options = ForModel() with
        {
            Consistency = Consistency,
            Meaning = Meaning,
            Limits = limits,
            RequireEvidence = requireEvidence,
            MinOkPercent = MinOkPercent ?? StatsChecker.DefaultMinOkPercent,
        };
        try
        {
            return HistoryCheck.Run(file, options);
        }
        catch (HistoryCheckOptionException unfit)
        {
            throw new PlanException(unfit.Option switch
            {
                nameof(options.Model) => $"{unfit.Message}: name it with --model, one of {string.Join(", ", ModelCatalog.Names)}",
                nameof(options.Consistency) => $"--consistency: {unfit.Message}",
                _ => unfit.Message,
            });
        }
    }

    /// <summary>What <c>--model</c>, <c>--workload</c> and <c>--initial</c> mean for <see cref="HistoryCheck"/>.</summary>
    private HistoryCheckOptions ForModel()
    {
        if (Workload is null)
        {
            return Model is null || ModelCatalog.Contains(Model)
                ? new HistoryCheckOptions { Model = ChosenModel, Initial = TotalAmount is { } total ? Value.Of(total) : Initial }
                : throw new PlanException($"unknown model '{Model}': choose one of {string.Join(", ", ModelCatalog.Names)}");
        }

        var workload = WorkloadCatalog.Create(new Plan { Seed = 0, Workload = Workload }, new ReadableTestData(0));
        if (Initial is null or Value.Nil)
            return new HistoryCheckOptions { Model = workload.Model, Checker = workload.Checker };
        var hint = workload.Model is null ? "" : $": use --model {workload.Model}";
        return workload is { Model: not null, HasFixedInitialValue: false }
            ? new HistoryCheckOptions { Model = workload.Model, Initial = Initial }
            : throw new PlanException($"--initial cannot be combined with --workload {Workload}{hint}");
    }
}
