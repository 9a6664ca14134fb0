import{e as o,f as r,g as m}from"./part-HUXZIF2D.js";import"./part-X6SBV6IQ.js";export{r as setNotifications,o as showNotification,m as useNotifications};
