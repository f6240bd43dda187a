/** Output for screen readers: roles, states and labels as text, without drawn elements. */

import type { ReactNode } from 'react';
import { expect, test } from 'vitest';
import { App } from '../../components/app.tsx';
import { PromptQueue } from '../../components/prompt-queue.ts';
import { HealthPane } from '../../components/screens/health-pane.tsx';
import { PromptScreen } from '../../components/screens/prompt-screen.tsx';
import { RunScreen } from '../../components/screens/run-screen.tsx';
import { livingSource } from '../terminal/fixtures/health.ts';
import { fakePlan, fakeServices } from '../terminal/fixtures/services.ts';
import { answerQuestions } from './answer-questions.ts';
import { draw, KEY } from './draw.tsx';

const read = (tree: ReactNode) => draw(tree, undefined, true);

const app = () => (
  <App
    services={fakeServices({ pace: 1 })}
    signal={new AbortController().signal}
    onInterrupt={() => {}}
    onExit={() => {}}
  />
);

test('a list announces its selected option and follows the arrow keys', async () => {
  const screen = read(app());
  await screen.shows('option: (selected) New cluster');
  await screen.press(KEY.down);
  await screen.shows('option: (selected) Try it here');
  expect(screen.text()).toContain('option: New cluster');
  expect(screen.text()).not.toContain('❯');
});

test('a text field announces its value or example, and a multi-select its checked options', async () => {
  const screen = read(app());
  await screen.shows('New cluster');
  await screen.press('n');
  await screen.shows('textbox: empty; hint: e.g. pi@10.0.11.1');
  await screen.press('10.0.11.2');
  await screen.shows('textbox: 10.0.11.2');
  await screen.press(KEY.enter);
  await answerQuestions(screen, {}, 'consumers');
  await screen.shows('checkbox: (selected) kubeadm');
  await screen.press(' ');
  await screen.shows('checkbox: (checked, selected) kubeadm');
});

test('a secret field announces only the length of its text', async () => {
  const secret = { id: 'sudo:pi1', kind: 'sudo-password', prompt: 'password of pi', retry: false } as const;
  const screen = read(<PromptScreen prompt={{ kind: 'secret', secret, answer: () => {} }} />);
  await screen.press('hunter2');
  await screen.shows('textbox: hidden, 7 characters');
  expect(screen.text()).not.toContain('hunter2');
});

test('a table announces each cell with its heading', async () => {
  const screen = read(<HealthPane source={livingSource(3)} interval={1000} onQuit={() => {}} />);
  await screen.shows('3 of 3 up');
  expect(screen.text()).toMatch(/table: member, role, latency/);
  expect(screen.text()).toMatch(/option: \(selected\) member \S+, role \w+, latency/);
});

test('a run announces its progress in percent without the drawn bar', async () => {
  const start: Parameters<typeof RunScreen>[0]['start'] = async (emit) => {
    emit({ type: 'plan', plan: fakePlan(['pi1']) });
    return new Promise(() => {});
  };
  const screen = read(
    <RunScreen
      title="homelab"
      prompts={new PromptQueue()}
      stop={new AbortController()}
      onDone={() => {}}
      start={start}
    />,
  );
  await screen.shows('progressbar: homelab');
  expect(screen.text()).toMatch(/progressbar: homelab\s+0 %/);
  expect(screen.text()).not.toContain('░');
});
