using RaftTorture.Node;

return await NodeHost.RunAsync(args, NodeHooks.None);
