"""EC2 by moto, and a metadata service, for the test hosts. Arguments: their directory, and their instance IDs.

An instance is "stopping" for three seconds, then its host loses its power. No instance may be started.
"""
import logging
import os
import subprocess
import sys
import threading

os.environ["MOTO_EC2_LOAD_DEFAULT_AMIS"] = "false"

from moto.ec2.models import ec2_backends
from moto.server import create_backend_app
from werkzeug.serving import make_server
from werkzeug.test import Client
from werkzeug.wrappers import Request, Response

DIRECTORY, *IDS = sys.argv[1:]
NODES = dict(zip(IDS, ["alpha", "beta", "gamma"]))
REFUSAL = "<Response><Errors><Error><Code>UnauthorizedOperation</Code><Message/></Error></Errors></Response>"

logging.getLogger("werkzeug").setLevel(logging.ERROR)
moto = Client(create_backend_app("ec2"))
moto.post("/", data={"Action": "RunInstances", "ImageId": "ami-1", "MinCount": 3, "MaxCount": 3})
instances = dict(zip(IDS, ec2_backends["123456789012"]["us-east-1"].all_instances(), strict=True))
for name, instance in instances.items():
    instance.id = name


def cut_power(name):
    order = f"action=off\nplug={NODES[name]}\ndirectory={DIRECTORY}\n"
    subprocess.run(f"{DIRECTORY}/agents/fence_hosts", input=order, text=True, check=True)
    instances[name].stop()


@Request.application
def ec2(request):
    if request.form["Action"] == "StartInstances":
        return Response(REFUSAL, 403)
    reply = moto.post("/", data=request.form)
    if request.form["Action"] == "StopInstances":
        name = request.form["InstanceId.1"]
        instances[name]._state.name = "stopping"
        threading.Timer(3, cut_power, [name]).start()
    return reply


@Request.application
def metadata(request):
    return Response(IDS[int(request.remote_addr.split(".")[-1]) - 1])


keys = (f"{DIRECTORY}/aws.pem", f"{DIRECTORY}/aws.key")
for server in make_server("0.0.0.0", 443, ec2, True, ssl_context=keys), make_server("0.0.0.0", 80, metadata, True):
    threading.Thread(target=server.serve_forever).start()
print("ready", flush=True)
threading.Event().wait()
