using System.Text;
using RaftTorture.Cli;

if (OperatingSystem.IsWindows())
    Console.OutputEncoding = Encoding.UTF8; // Its code pages print the signs of valid and invalid as that of unknown, a question mark.
StandardOutput.Guard();
Console.SetError(new WorkflowCommandEscaper(Console.Error)); // Some nodes write to it directly.
return await CommandLine.RunAsync(args, Console.Out, Console.Error);
