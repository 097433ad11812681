"""The benchmark of every page, API read, main chat command and program, in a small group and a large, old one."""
