using System.Text.Json.Nodes;
using RaftTorture.Linux.Programs;

namespace RaftTorture.Linux.Firewall;

/// <summary>The kernel module <c>br_netfilter</c>, which shows bridged packets to IP rules. Resets and packet faults need it.</summary>
/// <remarks>It applies to all bridges of a new network namespace. In any other namespace, use <see cref="FilterBridge"/>.</remarks>
internal static class BridgeNetfilter
{
    public const string Remedy = "modprobe br_netfilter";

    private const string Setting = "/proc/sys/net/bridge/bridge-nf-call-iptables";

    /// <summary>Whether the module is loaded, but applies only to bridges that enable it.</summary>
    public static bool IsPerBridge => File.Exists(Setting) && File.ReadAllText(Setting).Trim() == "0";

    /// <summary>Why bridged packets cannot be shown to IP rules, or null if they can.</summary>
    public static string? WhyUnavailable() =>
        File.Exists(Setting) ? null : "bridged packets are invisible to IP rules here (the kernel module br_netfilter is not loaded)";
}

/// <summary>Shows the packets of one bridge to IP rules, until the bridge is removed.</summary>
/// <remarks>
/// The setting <c>bridge-nf-call-iptables</c> is never written: it would subject the machine's other bridges to its firewall, and a killed
/// harness could not restore it.
/// </remarks>
/// <param name="Address">An address behind the bridge.</param>
internal sealed record FilterBridge(string Address) : KernelRequest<EmptyReply>
{
    protected override async Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        if (!BridgeNetfilter.IsPerBridge)
            return EmptyReply.It;
        await using var programs = new OwnKernel();
        var found = await programs.AskAsync(new RunProgram("ip", ["-json", "route", "get", Address]), cancellation);

        // The bridge may have disappeared with its last node. No failure is reported here, because each fault's probes show whether the
        // rules work.
        var route = found.Code == 0 ? JsonNode.Parse(found.Output)?[0] : null;
        if (route?["gateway"] is null && (string?)route?["dev"] is { } bridge)
            await programs.AskAsync(new RunProgram("ip", ["link", "set", bridge, "type", "bridge", "nf_call_iptables", "1"]), cancellation);
        return EmptyReply.It;
    }
}
