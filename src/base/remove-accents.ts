/** "Küche" becomes "Kuche". Letters of other scripts stay. */
export const removeAccents = (text: string): string => text.normalize('NFKD').replace(/\p{M}/gu, '');
