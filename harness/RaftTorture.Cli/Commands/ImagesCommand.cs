using RaftTorture.Docker.Images;
using RaftTorture.Systems.Reference;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture images</c>: makes the images of the docker world in advance.</summary>
internal static class ImagesCommand
{
    public static Command Create()
    {
        var nodeBinary = CommonOptions.NodeBinary();
        var command = new DocumentedCommand(
            "images", "Build the images for `run --world docker` in advance. If no registry is reachable, "
                + "they are built from programs installed on this machine.")
        {
            new Example("raft-torture images", "Builds the images, and prints their names."),
            { "Options", nodeBinary },
        };
        command.Working = "making the images";
        command.SetAction(async (parsed, cancellation) =>
        {
            await ImagePreparation.MakeAsync(parsed.GetValue(nodeBinary) ?? NodeBinary.Locate(), parsed.Output, cancellation);
            return ExitCode.Valid;
        });
        return command;
    }
}
