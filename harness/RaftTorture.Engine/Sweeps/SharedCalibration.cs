using System.Text.Json;
using RaftTorture.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Running.Files;

namespace RaftTorture.Engine.Sweeps;

/// <summary>The file in which a validation keeps its calibration, and gives orders to the processes of its sweeps.</summary>
/// <param name="Profile">Null until a sweep has calibrated.</param>
internal sealed record SharedCalibration(SystemProfile? Profile)
{
    public SweepOrders Orders { get; init; } = new();

    public bool AreRulesRunning => Orders.HasTwoSweeps;

    public static SharedCalibration Read(string path) =>
        File.Exists(path) ? JsonSerializer.Deserialize<SharedCalibration>(File.ReadAllBytes(path), RunJson.Line)! : new(Profile: null);

    public void Write(string path) => AtomicFile.Write(path, JsonSerializer.Serialize(this, RunJson.Line));
}
