import { describe, expect, it } from 'vitest';
import { createTemplate } from '../../../../../src/features/handoff/render/ansible/template.ts';

describe('createTemplate', () => {
  it('leaves out a setting, with its comment, where a host does not have it', () => {
    const [more, less] = ['A="1"\n# why\nWAL_DIR="/wal"\nB="2"\n', 'A="1"\nB="2"\n'];
    const text = 'A="1"\n{% if etcd_wal_dir is defined %}\n# why\nWAL_DIR="{{ etcd_wal_dir }}"\n{% endif %}\nB="2"\n';
    expect(createTemplate([more, less])).toEqual({ text, values: [{ etcd_wal_dir: '/wal' }, {}] });
    expect(createTemplate([less, more])).toEqual({ text, values: [{}, { etcd_wal_dir: '/wal' }] });
  });

  it('keeps what follows the last setting, and may end without one', () => {
    const texts = ['A="1"\n# end\n', 'A="2"\n# end\n'];
    expect(createTemplate(texts).text).toBe('A="{{ etcd_a }}"\n# end\n');
    expect(createTemplate(['# none\n', '# none\n'])).toEqual({ text: '# none\n', values: [{}, {}] });
  });

  it('escapes what Jinja would evaluate', () => {
    expect(createTemplate(['A="{{ 7 * 7 }} {% x %} {# y #}"\n']).text).toBe(
      `A="{{ '{{' }} 7 * 7 }} {{ '{%' }} x %} {{ '{#' }} y #}"\n`,
    );
  });
});
