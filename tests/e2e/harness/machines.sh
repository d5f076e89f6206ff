#!/bin/sh
# Builds root.img, vmlinuz and initrd.img of the emulated machines in the working directory, from the Debian sources of
# this host. PACKAGES has the kernel, and what the tests need.
set -eu
PACKAGES=$PACKAGES,systemd-sysv,udev,dbus,kmod,iproute2,procps,psmisc,socat,e2fsprogs

rm -rf root root.img
apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) main' 'Origin: Debian' | grep ' bookworm' | sort -u |
    mmdebstrap --variant=apt --include="$PACKAGES" --dpkgopt=force-unsafe-io \
        --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
        --essential-hook='mkdir -p "$1/etc/initramfs-tools/conf.d"' \
        --essential-hook='echo MODULES=list >"$1/etc/initramfs-tools/conf.d/small"' \
        --essential-hook='printf "%s\n" virtio_pci virtio_blk virtio_net ext4 crc32c_generic \
            >"$1/etc/initramfs-tools/modules"' \
        bookworm root -

# If a machine boots into this unit, no enabled service starts.
cat >root/etc/systemd/system/shell.service <<'END'
[Unit]
Wants=dbus.service
After=dbus.service
Before=pacelined.service
[Service]
ExecStartPre=ip address add ${ADDRESS} dev eth0
ExecStartPre=ip link set eth0 up
ExecStart=socat TCP-LISTEN:999,fork,reuseaddr EXEC:/usr/local/sbin/shell,nofork
END
ln -s /dev/null root/etc/systemd/system/timers.target
rm root/etc/hostname

# Runs the script on standard input. Prints its exit status, its output, a null byte and its errors.
cat >root/usr/local/sbin/shell <<'END'
#!/bin/sh
file=/run/shell.$$
HOME=/root sh -c "$(cat)" </dev/null >$file.out 2>$file.err
printf '%s\n%s\n\0%s' $? "$(cat $file.out)" "$(cat $file.err)"
END
chmod +x root/usr/local/sbin/shell

cp root/boot/vmlinuz-* vmlinuz
cp root/boot/initrd.img-* initrd.img
mke2fs -q -t ext4 -d root root.img 3G
rm -rf root
