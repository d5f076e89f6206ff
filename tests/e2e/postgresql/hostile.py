"""Acts of local users against one instance of PostgreSQL. Usage: hostile.py ACT DATADIR. Prints a line when it is ready."""
import ctypes, os, pty, pwd, signal, sys, time

act, data = sys.argv[1:3]
libc, end = ctypes.CDLL(None), time.time() + 120
user = pwd.getpwnam("nobody" if act == "stranger" else "postgres")
os.setgroups([])
os.setgid(user.pw_gid)
os.setuid(user.pw_uid)
libc.prctl(4, 1)  # PR_SET_DUMPABLE, as after the start of a program
os.chdir("/")
main = os.getpid()


def idle(seconds):
    """Ends a child after this time, or with its parent."""
    until = time.time() + seconds
    while time.time() < until and os.getppid() == main:
        time.sleep(0.05)
    os._exit(0)


if act == "shell":
    # A login shell in the data directory. This process ends with it.
    pid, terminal = pty.fork()
    if pid == 0:
        os.chdir(data)
        idle(120)
    print("ready", flush=True)
    os.waitpid(pid, 0)
elif act == "debugger":
    # A process in the data directory that a debugger holds at its end.
    if (pid := os.fork()) == 0:
        os.setsid()
        os.chdir(data)
        idle(120)
    assert libc.ptrace(0x4206, pid, None, ctypes.c_long(0x40)) == 0  # PTRACE_SEIZE, PTRACE_O_TRACEEXIT
    print("ready", flush=True)
    time.sleep(120)
else:
    # New processes all the time: with the name and the arguments of the server, or in its directory.
    for number in (signal.SIGCHLD, signal.SIGINT, signal.SIGQUIT):
        signal.signal(number, signal.SIG_IGN)
    print("ready", flush=True)
    while time.time() < end:
        if os.fork() == 0:
            os.setsid()
            libc.prctl(15, b"postgres" if act == "stranger" else b"\xff) t 1")  # PR_SET_NAME
            if act == "owner":
                os.chdir(data)
            idle(0.3)
        time.sleep(0.005)
