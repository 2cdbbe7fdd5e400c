id: no-restart-system-text-json-jsonreaderexception-is-an-invalid-start-of-a-value-linenumber-bytepositioninline-in-dotnextstore-store-applyasync
title: "A node failed to restart (SIGABRT) in DotNextStore.Store.ApplyAsync (the trigger is not known yet): System.Text.Json.JsonReaderException: '0x03' is an invalid start of a value. LineNumber: 0 | BytePositionInLine: 0"
episodes:
- "members/remove-fourth clients=2"
- "walk/four values=1760: isolate leader +2, cut-off fourth +6, writes same +3, power-cut-lost leader +5, hold-out fourth +4, cut-off third +6, isolate same +4, rejoin third +0"
snapshot-threshold: 100
seed: 1
reproduced: 1 of 1
