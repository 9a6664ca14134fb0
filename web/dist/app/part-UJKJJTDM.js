import{e as o,f as r,g as m}from"./part-F33TM5FQ.js";import"./part-TDY7ZWIE.js";export{r as setNotifications,o as showNotification,m as useNotifications};
