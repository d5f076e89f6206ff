# Creates a guest on storage that all hosts share, and lets root connect between the hosts. The guest is only the boot
# sector in guest.s.
mkdir -p @DIRECTORY@/vms ~root/.ssh /run/sshd
ln -sfn @DIRECTORY@/vms /srv/vms
cd /srv/vms
if [ ! -e key ]; then
    ssh-keygen -q -t ed25519 -N '' -f key
    as --32 @DIRECTORY@/guest.s -o guest.o
    ld -m elf_i386 -Ttext 0x7c00 --oformat binary guest.o -o web.img
    cat >web.xml <<'END'
<domain type='qemu'>
  <name>web</name>
  <memory unit='MiB'>16</memory>
  <os><type arch='x86_64' machine='pc'>hvm</type><boot dev='fd'/></os>
  <features><acpi/></features>
  <devices>
    <disk type='file' device='floppy'>
      <driver name='qemu' type='raw' cache='none'/>
      <source file='/srv/vms/web.img'/>
      <target dev='fda' bus='fdc'/>
      <readonly/>
    </disk>
    <serial type='file'><source path='/srv/vms/console' append='on'/><target port='0'/></serial>
  </devices>
</domain>
END
fi
install -m 600 key ~root/.ssh/id_ed25519
install -m 600 key.pub ~root/.ssh/authorized_keys
printf 'StrictHostKeyChecking no\nUserKnownHostsFile /dev/null\nLogLevel ERROR\n' >~root/.ssh/config
systemctl start ssh libvirtd
