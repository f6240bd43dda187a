/** A real ext4 file system that a test plugs into a host and unplugs, like a USB SSD. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { must } from '../setup/process.ts';
import type { Host } from './host.ts';

export const MOUNT_POINT = '/mnt/ssd';

export class Ssd {
  readonly #host: Host;
  readonly #image: string;
  readonly #device: string;

  private constructor(host: Host, image: string, device: string) {
    this.#host = host;
    this.#image = image;
    this.#device = device;
  }

  /** The disk is plugged in and listed in /etc/fstab, but not mounted. @param scratch folder on this machine for the image */
  static async attach(host: Host, scratch: string): Promise<Ssd> {
    const image = join(scratch, `${host.name}-ssd.img`);
    await must('truncate', ['-s', '4G', image]);
    await must('mkfs.ext4', ['-q', '-m', '0', image]);
    const ssd = new Ssd(host, image, (await must('losetup', ['-f', '--show', image])).trim());
    await ssd.addToFstab();
    await ssd.plugIn();
    return ssd;
  }

  async addToFstab(): Promise<void> {
    await this.#host.sh(`mkdir -p ${MOUNT_POINT} && echo '/dev/ssd ${MOUNT_POINT} ext4 nofail 0 0' >>/etc/fstab`);
  }

  /** A container gets a new /dev at each boot, so the disk is unplugged after one. */
  async plugIn(): Promise<void> {
    await this.#host.sh('mknod /dev/ssd b 7 "$1"', { args: [this.#device.replace('/dev/loop', '')] });
  }

  async mount(): Promise<void> {
    await this.#host.sh(`mount ${MOUNT_POINT}`);
  }

  /** The host loses power, and boots without the disk. */
  async unplug(): Promise<void> {
    await this.#host.kill();
    await this.#host.boot();
  }

  /** The host loses power, and finds the disk at its next boot. */
  async comeBack(): Promise<void> {
    await this.unplug();
    await this.plugIn();
    await this.mount();
    // A real boot mounts the disk before it starts etcd. The service manager starts it again.
    await this.#host.sh('pkill -KILL -x etcd || true');
  }

  /** The kernel releases the device once the host has ended. */
  async remove(): Promise<void> {
    await must('losetup', ['-d', this.#device]);
    await rm(this.#image);
  }
}
