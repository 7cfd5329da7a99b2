// Jest raises the limit to 100 frames, and every `expect` captures a stack. This is Node's default.
Error.stackTraceLimit = 10;
