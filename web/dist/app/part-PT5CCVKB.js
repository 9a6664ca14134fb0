import{e as o,f as r,g as m}from"./part-GQC2KITG.js";import"./part-7BHDPV25.js";export{r as setNotifications,o as showNotification,m as useNotifications};
